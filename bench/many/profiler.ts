/** Preloaded into skeind. SIGUSR2 starts a CPU profile, and the next one writes it into `?directory=`. */
import { renameSync, writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import { join } from "node:path";

const directory = new URL(import.meta.url).searchParams.get("directory") ?? "";
const path = join(directory, `${process.pid}.cpuprofile`);
const session = new Session();
let isRunning = false;

session.connect();
session.post("Profiler.enable");
process.on("SIGUSR2", () => {
  isRunning = !isRunning;
  if (isRunning) return session.post("Profiler.start");
  session.post("Profiler.stop", (_error, { profile }) => {
    writeFileSync(`${path}.new`, JSON.stringify(profile));
    renameSync(`${path}.new`, path);
  });
});

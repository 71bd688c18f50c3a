import { rigTests } from "../rig/guard.ts";
import { run } from "../rig/shell.ts";
import { copy, mountPool } from "./loop-pools.ts";

const rigTest = await rigTests();
const { signal } = new AbortController();

rigTest("pools: setuid and setgid survive a new owner, also in a renamed directory", async (t) => {
  const { pool: home } = await mountPool(t);
  const { pool: standby } = await mountPool(t);
  const change = (script: string) => run(["sh", "-ec", script], { cwd: home.live });
  await home.createLive(undefined, signal);
  // The directory has the later inode, so the stream renames it after the files' commands.
  await change("touch u g new gone; chmod 4755 u gone; chmod 2755 g; mkdir a; mv u g new gone a");
  await copy(home, standby, "1-1");

  await change("mv a b; cd b; chown 7:7 *; chmod 4755 u new; chmod 2755 g");
  await copy(home, standby, "2-2", "1-1");

  const cwd = `${standby.sourceOf("2-2")}/b`;
  const modes = await run(["stat", "-c", "%a", "u", "g", "new", "gone"], { cwd });
  t.deepEqual(modes.trim().split("\n"), ["4755", "2755", "4755", "755"]);
});

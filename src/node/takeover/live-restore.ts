// `node add` sets the engine's live-restore, with which it refuses swarm mode.
import { realpath, stat } from "node:fs/promises";
import { OperationalError } from "../../base/errors.ts";
import { writeFileAtomically } from "../../system/real/files.ts";
import type { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { TextFile } from "../../worker/socket/core/units.ts";
import { hasSystemd, readEngineConfig, systemctl } from "../../worker/socket/systemd.ts";

/** Also matches after an interrupted hand-back has changed the file. */
const SETTING = /("live-restore"\s*:\s*)(?:true|false)/;
const READABLE_BY_ALL = 0o004;

/** Returns the engine's daemon.json, if a change there and a reload can end its live-restore. */
export async function liveRestoreFile(signal: AbortSignal): Promise<TextFile | undefined> {
  const file = hasSystemd() ? (await readEngineConfig(signal))?.daemonJson : undefined;
  return file && SETTING.test(file.text) ? file : undefined;
}

/** Throws until the engine has applied the change. A reload stops no container, and would ignore a removed key. */
export async function endLiveRestore(engine: DockerHttp, signal: AbortSignal): Promise<void> {
  const isOn = async (): Promise<boolean> =>
    (await engine.call({ path: "/info" }, signal)).at("LiveRestoreEnabled").isTrue();
  if (!(await isOn())) return;
  const file = await liveRestoreFile(signal);
  if (file) {
    const path = await realpath(file.path);
    const visibility = (await stat(path)).mode & READABLE_BY_ALL ? "open" : "secret";
    await writeFileAtomically(path, file.text.replace(SETTING, "$1false"), visibility);
    await systemctl(["reload", "docker.service"], signal);
  }
  if (await isOn())
    throw new OperationalError(
      "unavailable",
      'The engine still has live-restore. If this repeats, see "journalctl -u docker"',
    );
}

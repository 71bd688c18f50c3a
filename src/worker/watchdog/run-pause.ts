import { messageOf } from "../../base/errors.ts";
import { realClock as clock } from "../../system/real/clock.ts";
import { EXPIRED_STATUS, PAUSED, resume } from "../engine/volume-copies/pause.ts";
import { DockerHttp } from "../engine/docker/docker-http.ts";

const RETRY_MS = 500;
/** With live-restore, a container stays paused while its engine restarts. The daemon retries later. */
const RESUME_ATTEMPTS = 120;

/**
 * Pauses containers until `stop` aborts or the limit has passed, and returns the exit status. After an
 * upgrade, the previous daemon may start this program: keep its arguments and output.
 */
export async function runPause(
  [socketPath = "", limitMs = "", ...ids]: readonly string[],
  print: (text: string) => void,
  stop: AbortSignal,
): Promise<number> {
  const http = new DockerHttp({ socketPath, clock });
  const never = new AbortController().signal;
  const endMs = clock.monotonicMs() + Number(limitMs);
  const hasExpired = clock.sleep(Number(limitMs), stop).then(() => !stop.aborted);
  const pause = async (id: string): Promise<void> => {
    try {
      await http.call({ method: "POST", path: `/containers/${id}/pause` }, never);
    } catch (error) {
      // With cgroup v1, runc gives up quickly on a process that is waiting for the disk.
      const mayRetry = !stop.aborted && clock.monotonicMs() < endMs;
      if (!mayRetry || !messageOf(error).includes("unable to freeze")) throw error;
      await pause(id);
    }
  };
  const pauses = ids.map(pause);
  Promise.all(pauses).then(
    () => print(PAUSED),
    (error: unknown) => print(messageOf(error)),
  );
  const resumes = ids.map(async (id, index) => {
    await Promise.allSettled([hasExpired, pauses[index]]);
    for (let attempt = 0; attempt < RESUME_ATTEMPTS; attempt++) {
      const [{ status }] = await Promise.allSettled([resume(http, id)]);
      if (status === "fulfilled") return true;
      await clock.sleep(RETRY_MS, never);
    }
    return false;
  });
  if ((await Promise.all(resumes)).includes(false)) return 1;
  return (await hasExpired) ? EXPIRED_STATUS : 0;
}

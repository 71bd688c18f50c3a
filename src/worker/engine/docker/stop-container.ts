import { ignoreNotFound } from "../../../base/errors.ts";
import { type DockerHttp, pathOf } from "./docker-http.ts";

/** Added to the grace period for the timeout of a stop request, to allow for the final SIGKILL. */
const STOP_SLACK_MS = 30_000;
/** Assumed grace period when the container's own stop timeout is unknown. */
const UNKNOWN_GRACE_MS = 600_000;

/**
 * Resolves when the container has stopped. The engine completes the stop even if `signal` aborts.
 */
export async function stopContainer(
  http: DockerHttp,
  id: string,
  seconds: number | undefined,
  signal: AbortSignal,
): Promise<void> {
  const path = pathOf(`/containers/${id}/stop`, { t: seconds?.toString() });
  const extraMs = seconds === undefined ? UNKNOWN_GRACE_MS : seconds * 1000 + STOP_SLACK_MS;
  await http.call({ method: "POST", path, extraMs }, signal).catch(ignoreNotFound);
}

import { objectIn } from "../../base/json.ts";
import { readText, send, transportTo } from "../../rpc/engine-api/http-client.ts";

const TIMEOUT_MS = 5_000;

/** Fetches a JSON object from the Docker Engine. Returns undefined for any other response. */
export async function queryDocker(
  socketPath: string,
  path: string,
  signal: AbortSignal,
): Promise<Readonly<Record<string, unknown>> | undefined> {
  const idleTimeout = { ms: TIMEOUT_MS, message: `${socketPath} does not answer` };
  const response = await send(transportTo({ socketPath }), { path, signal, idleTimeout });
  const text = await readText(response);
  return response.statusCode === 200 ? objectIn(text) : undefined;
}

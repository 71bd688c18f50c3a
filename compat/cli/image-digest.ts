import type { EngineClient } from "../../src/cli/client/client.ts";
import { pinImage as pin } from "../../src/features/images/cli/image-digest.ts";
import type { ServiceSpec } from "../../src/cli/engine-api/service.ts";
import { realClock } from "../../src/system/real/clock.ts";

/** Takes a client instead of a command context, so rate-limit retries are not reported. */
export function pinImage(
  client: EngineClient,
  spec: ServiceSpec,
  headers: Readonly<Record<string, string>>,
): ReturnType<typeof pin> {
  const interrupt = new AbortController().signal;
  const stderr = { write: () => undefined };
  return pin({ client, clock: realClock, interrupt, stderr }, spec, headers);
}

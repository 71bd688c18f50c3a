import { err, ok, type Result } from "../../base/result.ts";
import {
  PortConfig_Protocol,
  PortConfig_PublishMode,
  type PortConfig,
} from "../../model/generated/types.ts";

/** Range of dynamically assigned ports. Source: swarmkit manager/allocator/portallocator.go. */
const FIRST_PORT = 30_000;
const LAST_PORT = 32_767;

const PROTOCOL_NAMES: Readonly<Record<PortConfig_Protocol, string>> = {
  [PortConfig_Protocol.TCP]: "tcp",
  [PortConfig_Protocol.UDP]: "udp",
  [PortConfig_Protocol.SCTP]: "sctp",
};

/** True if no service publishes the port, in ingress or host mode. */
export type IsPortFree = (protocol: PortConfig_Protocol, publishedPort: number) => boolean;

/** Allocates ports round-robin, so that a released port is reused as late as possible. */
export class PortCursor {
  readonly #next = new Map<PortConfig_Protocol, number>();

  /** Returns the next free port, or an error message for the user. */
  take(protocol: PortConfig_Protocol, isFree: (port: number) => boolean): Result<number, string> {
    const count = LAST_PORT - FIRST_PORT + 1;
    const start = this.#next.get(protocol) ?? 0;
    for (let step = 0; step < count; step++) {
      const offset = (start + step) % count;
      if (!isFree(FIRST_PORT + offset)) continue;
      this.#next.set(protocol, offset + 1);
      return ok(FIRST_PORT + offset);
    }
    const name = PROTOCOL_NAMES[protocol];
    return err(
      `no ${name} port from ${FIRST_PORT} to ${LAST_PORT} is free: specify a published port`,
    );
  }
}

/**
 * Assigns each port its requested number, its previous number or a free one, in that order. The
 * engine chooses dynamic host-mode ports.
 */
export function allocatePorts(
  requested: readonly PortConfig[],
  before: readonly PortConfig[],
  cursor: PortCursor,
  isFree: IsPortFree,
): Result<readonly PortConfig[], string> {
  const ports: PortConfig[] = [];
  for (const port of requested) {
    const resolved = portFor(port, before);
    if (resolved.publishedPort !== 0 || resolved.publishMode === PortConfig_PublishMode.HOST) {
      ports.push(resolved);
      continue;
    }
    const { protocol } = port;
    const isAlreadyChosen = (number: number): boolean =>
      ports.some((one) => one.protocol === protocol && one.publishedPort === number);
    const chosen = cursor.take(
      protocol,
      (number) => !isAlreadyChosen(number) && isFree(protocol, number),
    );
    if (!chosen.ok) return chosen;
    ports.push({ ...port, publishedPort: chosen.value });
  }
  return ok(ports);
}

/** A dynamic port keeps its previously allocated number. */
export function portFor(requested: PortConfig, allocated: readonly PortConfig[]): PortConfig {
  if (requested.publishedPort !== 0) return requested;
  const before = allocated.find(
    (port) =>
      port.targetPort === requested.targetPort &&
      port.protocol === requested.protocol &&
      port.publishMode === requested.publishMode,
  );
  return before ?? requested;
}

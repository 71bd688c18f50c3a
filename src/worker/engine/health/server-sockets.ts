// Reads the network namespace of a process. One that has ended, or is not visible, has no sockets.
import { createReadStream, readFileSync } from "node:fs";
import { text } from "node:stream/consumers";

/** About 1,500 sockets per address family, listeners first. */
const MAX_BYTES = 256 * 1024;
const ROW = /: (\w+):(\w{4}) (\w+:\w{4}) (\w\w) \w+:(\w+) /g;
/** 127.0.0.0/8, also mapped to IPv6, and ::1, as little-endian words. */
const LOOPBACK = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;
const STATES = { established: "01", closeWait: "08", listen: "0A" };

export interface ServerSockets {
  /** Includes connections that are not accepted yet, or that only the client has closed. */
  readonly connections: readonly { readonly id: string; readonly port: number }[];
  /** True if connections wait to be accepted. */
  readonly hasBacklog: boolean;
  /** True if others than the container itself can connect. */
  readonly isListening: boolean;
}

/** A 0 in `ports` matches every port. */
export async function readSockets(pid: number, ports: readonly number[]): Promise<ServerSockets> {
  const read = (name: string): Promise<string> =>
    text(createReadStream(`/proc/${pid}/net/${name}`, { end: MAX_BYTES })).catch(() => "");
  const rows = [...`${await read("tcp")}\n${await read("tcp6")}`.matchAll(ROW)]
    .map(([, address = "", port = "", peer = "", state, queued = ""]) => ({
      id: `${port} ${peer}`,
      port: Number.parseInt(port, 16),
      address,
      state,
      queued: Number.parseInt(queued, 16),
    }))
    .filter(({ port }) => ports.includes(port) || ports.includes(0));
  const { established, closeWait, listen } = STATES;
  return {
    connections: rows.filter(({ state }) => state === established || state === closeWait),
    isListening: rows.some(({ state, address }) => state === listen && !LOOPBACK.test(address)),
    hasBacklog: rows.some(({ state, queued }) => state === listen && queued > 0),
  };
}

/** Returns the number of TCP segments received, or 0 while no connection is established. */
export function countSegments(pid: number): number {
  try {
    const lines = readFileSync(`/proc/${pid}/net/snmp`, "utf8").match(/^Tcp:.*/gm) ?? [];
    const [names = [], values = []] = lines.map((line) => line.split(" "));
    const valueOf = (name: string): number => Number(values[names.indexOf(name)] ?? 0);
    return valueOf("CurrEstab") > 0 ? valueOf("InSegs") : 0;
  } catch {
    return 0;
  }
}

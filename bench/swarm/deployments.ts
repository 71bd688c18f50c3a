import { IMAGE } from "../../test/e2e/rig/engine-image.ts";
import { MAX_CHANGES } from "../../src/worker/engine/docker/docker-http.ts";
import {
  call,
  createService,
  get,
  removeService,
  timeUntil,
  tryScale,
  type TaskSummary,
} from "./api.ts";
import type { Contender } from "./contender.ts";

/** A way to run containers on the five engines of a contender. */
export interface Deployment {
  readonly name: "skein" | "docker" | "floor";
  readonly contender: Contender;
  /** Resolves when `to` containers run, with the number of Raft entries that this took. */
  grow(from: number, to: number): Promise<number>;
  /** Resolves when the engines have no containers left. */
  remove(): Promise<void>;
}

export const SERVICE = "bench";
const TIMEOUT_MS = 120_000;
/** Faster polling would take noticeable CPU time from the engines. */
const POLL_MS = 100;

export function asService(contender: Contender): Deployment {
  const socket = contender.members[0]?.socket ?? "";
  return {
    name: contender.name,
    contender,
    async grow(from, to) {
      if (from === 0) await createService(socket, SERVICE, IMAGE, to);
      else await timeUntil(() => tryScale(socket, SERVICE, to), TIMEOUT_MS);
      // Versions are Raft indexes.
      const service = await get<Pick<TaskSummary, "Version">>(socket, `/services/${SERVICE}`);
      let tasks: readonly TaskSummary[] = [];
      const allRun = async (): Promise<boolean> => {
        tasks = (await get<readonly TaskSummary[]>(socket, "/tasks")) ?? [];
        return tasks.filter(({ Status }) => Status.State === "running").length === to;
      };
      await timeUntil(allRun, TIMEOUT_MS, POLL_MS);
      return (
        Math.max(...tasks.map(({ Version }) => Version.Index)) - (service?.Version.Index ?? NaN)
      );
    },
    async remove() {
      await removeService(socket, SERVICE);
      const isEmpty = (at: string, path: string) => async () =>
        (await get<readonly unknown[]>(at, path))?.length === 0;
      await timeUntil(isEmpty(socket, "/tasks"), TIMEOUT_MS, POLL_MS);
      for (const { engineSocket } of contender.members) {
        await timeUntil(isEmpty(engineSocket, "/containers/json?all=1"), TIMEOUT_MS, POLL_MS);
      }
    },
  };
}

/** The engines' floor: one create and one start per container, at Skein's concurrency. */
export function asContainers(contender: Contender): Deployment {
  const created: { readonly socket: string; readonly path: string }[] = [];
  const run = async (socket: string, queue: Iterable<unknown>): Promise<void> => {
    for (const _ of queue) {
      const config = { Image: IMAGE, Cmd: ["sleep", "100000"] };
      const { Id } = (await send(socket, "POST", "/containers/create", config)) as { Id: string };
      created.push({ socket, path: `/containers/${Id}` });
      await send(socket, "POST", `/containers/${Id}/start`);
    }
  };
  return {
    name: "floor",
    contender,
    async grow(from, to) {
      const { members } = contender;
      const runs = members.flatMap(({ engineSocket }) => {
        const queue = Array.from({ length: (to - from) / members.length }).values();
        return Array.from({ length: MAX_CHANGES }, () => run(engineSocket, queue));
      });
      await Promise.all(runs);
      return 0;
    },
    async remove() {
      await Promise.all(
        created.splice(0).map(({ socket, path }) => send(socket, "DELETE", `${path}?force=1`)),
      );
    },
  };
}

/** Sends a request and returns the response body. Throws unless it succeeds. */
export async function send(
  socket: string,
  method: string,
  path: string,
  body?: object,
): Promise<unknown> {
  const response = await call(socket, method, path, body, TIMEOUT_MS);
  if (response && response.status < 300) return response.body;
  throw new Error(`${method} ${path}: ${JSON.stringify(response)}`);
}

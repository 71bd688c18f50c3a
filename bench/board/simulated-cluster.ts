import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { BoardServer } from "../../src/api/board/board-server.ts";
import type { BoardSource } from "../../src/api/board/board-source.ts";
import { mutualTls } from "../../src/api/http/tls.ts";
import { runLeader } from "../../src/manager/leader/leader.ts";
import type { WriteTx } from "../../src/manager/store/store.ts";
import { UsageHistory } from "../../src/manager/dispatcher/usage/usage-history.ts";
import {
  NodeRole,
  NodeStatus_State,
  TaskState,
  makeCluster,
  makeJoinTokens,
  makeNodeStatus,
  makeRootCA,
  makeTaskStatus,
  type Node,
  type Task,
} from "../../src/model/generated/types.ts";
import { timestampOf } from "../../src/model/time.ts";
import { boardSource } from "../../src/node/board/source.ts";
import { localChannel } from "../../src/node/manager/local-channel.ts";
import { realClock } from "../../src/system/real/clock.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";
import { TestCa } from "../../test/api/support/tls-files.ts";
import { GIB, member, reserving } from "../../test/board/scene.ts";
import { until } from "../../test/e2e/rig/shell.ts";
import { webService } from "../../test/manager/support/cluster.ts";
import { SILENT_LOG, testStore } from "../../test/manager/support/test-store.ts";
import { node } from "../../test/support/build.ts";
import { FEATURE_LOOPS } from "../../src/node/manager/features.ts";

const SERVICES = [
  "search",
  "web",
  "api",
  "images",
  "checkout",
  "cart",
  "auth",
  "queue",
  "cache",
  "mail",
];
/** Longer than the board's flush interval, so that each state reaches the page. */
const AGENT_DELAY_MS = 300;
const CONTEXT = { clock: realClock, entropy: realEntropy, log: SILENT_LOG };

/** The real store, loops, scheduler and board over TLS, with simulated nodes and no Raft. */
export class SimulatedCluster implements Disposable {
  readonly store = testStore(CONTEXT).store;
  readonly usage = new UsageHistory();
  taskChanges = 0;
  /** Set by `start`. */
  source: BoardSource | undefined;
  #server: BoardServer | undefined;
  #members = [member("m1", { leader: true }), member("m2"), member("m3")];
  readonly #lifetime = new AbortController();

  /** Fills the cluster, takes one node down, leaves two tasks pending, and returns a link. */
  async start(nodeCount: number, taskCount: number): Promise<string> {
    const nodes = Array.from({ length: nodeCount }, (_, at) => nodeAt(at));
    const link = await this.startWith(nodes, taskCount, (tx) => {
      for (const [at, id] of SERVICES.entries()) {
        const replicas = (taskCount / SERVICES.length) * (at % 2 === 0 ? 0.5 : 1.5);
        tx.create(
          "service",
          webService(replicas, {
            id,
            spec: reserving(Math.round((((at % 3) + 1) * 6 * GIB * nodeCount) / taskCount)),
          }),
        );
      }
    });
    await this.takeDown("w12");
    await this.store.update((tx) =>
      tx.create("service", webService(2, { id: "reports", spec: reserving(9 * GIB) })),
    );
    return link;
  }

  /** The first three nodes must be the managers m1 to m3. Returns a link once `taskCount` tasks run. */
  async startWith(
    nodes: readonly Node[],
    taskCount: number,
    fill: (tx: WriteTx) => void,
  ): Promise<string> {
    const { store } = this;
    store.onCommit(({ changes }) => {
      const ids = changes.flatMap(({ kind, object }) => (kind === "task" ? object.id : []));
      this.taskChanges += ids.length;
      if (ids.length > 0) setTimeout(() => void this.#report(ids), AGENT_DELAY_MS);
    });
    await store.update((tx) => {
      const rootCa = makeRootCA({ caKey: realEntropy.bytes(32), joinTokens: makeJoinTokens() });
      tx.create("cluster", makeCluster({ id: "cluster", rootCa }));
      for (const each of nodes) tx.create("node", each);
      fill(tx);
    });
    void runLeader({ ...CONTEXT, store }, this.#lifetime.signal, FEATURE_LOOPS);
    await until("all tasks run", () => this.#running().length === taskCount, {
      withinMs: 120_000,
      everyMs: 500,
    });
    return this.#serve();
  }

  /** Also serves the started board on a socket, for `skein board`. Returns its path. */
  async openSocket(): Promise<string> {
    const { signal } = this.#lifetime;
    const path = join(tmpdir(), `${randomUUID()}.sock`);
    const server = createServer((request, response) => {
      if (request.url === "/_ping") response.end("OK");
      else this.#server!.serve(request, response, signal).catch(() => response.destroy());
    });
    await once(server.listen({ path, signal }), "listening");
    return path;
  }

  takeDown(nodeId: string): Promise<void> {
    const status = makeNodeStatus({ state: NodeStatus_State.DOWN });
    this.#members = this.#members.map((each) =>
      each.nodeId === nodeId ? { ...each, reachable: false } : each,
    );
    return this.store.update((tx) => {
      const old = tx.nodes.get(nodeId)!;
      tx.update("node", { ...old, status: { ...status, addr: old.status.addr } });
    });
  }

  loseQuorum(): void {
    this.#members = this.#members.map(({ nodeId }) =>
      member(nodeId, { reachable: nodeId === "m1" }),
    );
  }

  /** Stops tasks at this rate. The page sees each one stop and go, and its replacement start and run. */
  churn(perSecond: number): void {
    let queue: Task[] = [];
    const timer = setInterval(() => {
      if (queue.length === 0) queue = this.#running();
      void this.store.update((tx) => {
        const task = tx.tasks.get(queue.pop()?.id ?? "");
        if (task) tx.update("task", { ...task, desiredState: TaskState.REMOVE });
      });
    }, 1000 / perSecond);
    this.#lifetime.signal.addEventListener("abort", () => clearInterval(timer));
  }

  [Symbol.dispose](): void {
    this.#lifetime.abort();
  }

  #running(): Task[] {
    return this.store.view((tx) =>
      tx.tasks.all().filter(({ status }) => status?.state === TaskState.RUNNING),
    );
  }

  #report(ids: readonly string[]): Promise<void> {
    return this.store.update(
      (tx) => {
        for (const task of ids.flatMap((id) => tx.tasks.get(id) ?? [])) {
          const state =
            task.desiredState > TaskState.RUNNING ? TaskState.SHUTDOWN : task.desiredState;
          if (
            tx.nodes.get(task.nodeId)?.status?.state !== NodeStatus_State.READY ||
            task.status.state >= state
          )
            continue;
          tx.update("task", {
            ...task,
            status: makeTaskStatus({ state, timestamp: timestampOf(Date.now()) }),
          });
        }
      },
      { divisible: true },
    );
  }

  async #serve(): Promise<string> {
    const { signal } = this.#lifetime;
    const channel = localChannel([], {
      nodeId: "m1",
      role: NodeRole.MANAGER,
      organization: "cluster",
    });
    const manager = {
      store: this.store,
      usage: this.usage,
      status: () => ({ leading: true, members: this.#members }),
      control: () => channel,
    };
    const source = boardSource({
      ...CONTEXT,
      manager,
      isWritable: false,
      isCurrent: () => !signal.aborted,
    });
    this.source = source;
    const server = new BoardServer({
      ...CONTEXT,
      source: () => source,
      isWritable: false,
      nodeAddress: () => "127.0.0.1",
    });
    this.#server = server;
    using ca = await TestCa.create();
    await server.listen("127.0.0.1:0", await mutualTls(await ca.issue("board")), signal);
    return server.createLink().url;
  }
}

function nodeAt(index: number): Node {
  const isManager = index < 3;
  const hostname = isManager ? `m${index + 1}` : `w${index - 2}`;
  const built = node(hostname, {
    memoryBytes: (isManager ? 4 : 16) * GIB,
    labels: { zone: "abc".charAt(index % 3) },
  });
  return {
    ...built,
    role: isManager ? NodeRole.MANAGER : NodeRole.WORKER,
    description: { ...built.description!, hostname },
  };
}

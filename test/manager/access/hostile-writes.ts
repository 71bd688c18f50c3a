import { OperationalError } from "../../../src/base/errors.ts";
import type { Prng } from "../../../src/base/prng.ts";
import {
  NodeRole,
  makeCreateConfigRequest,
  makeCreateSecretRequest,
  makeCreateServiceRequest,
  makeProjectState,
  makeRelease,
  makeSecretSpec,
  makeUpdateProjectRequest,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import type { Channel, UnaryMethod } from "../../../src/system/rpc.ts";
import { deployerMethod } from "../../../src/wire/deployer-methods.ts";
import { ControlService, ProjectsService } from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import { SUSPECT } from "./admin-day.ts";
import { METHODS, RandomMessages, type AnyMethod, type Vocabulary } from "./random-messages.ts";
import { IMAGES, digest, type SharedCluster } from "./shared-cluster.ts";

type Unary = UnaryMethod<unknown, unknown>;

function vocabularyOf({ cluster }: SharedCluster, prng: Prng): Vocabulary {
  const idsOf = (kind: "nodes" | "services" | "secrets" | "tasks"): string[] =>
    cluster.view((tx) => tx[kind].all().map(({ id }) => id));
  // One at a time, so that the fields of an entry often agree.
  const tag = prng.pick([IMAGES.tool, IMAGES.later]);
  const keys = ["agent", "later", "web"];
  const volumes = ["bank_db", "bank_ledger", "shop_data"];
  const nodeIds = idsOf("nodes");
  return {
    ...{
      name: [tag, tag, ...volumes],
      reference: [tag + digest("b")],
      replaces: [tag + digest("a")],
    },
    ...{
      platforms: ["linux/amd64"],
      service: keys,
      on: ["db"],
      inherited: keys,
      stale_generation: ["0"],
    },
    ...{
      "kinds.key": keys,
      kinds: ["script"],
      "image_volumes.key": [tag + digest("a")],
      image_volumes: ["/bin"],
    },
    ...{ "paths.key": ["."], paths: nodeIds.map((nodeId) => JSON.stringify({ nodeId })) },
    ...{
      names: ["other"],
      "directories.key": volumes,
      directories: ["/etc/app.d"],
      "identities.key": volumes,
      "pools.key": volumes,
      pools: ["pool1"],
    },
    ...{
      node_id: nodeIds,
      node_ids: nodeIds,
      secret_id: idsOf("secrets"),
      task_id: idsOf("tasks"),
    },
    ...{ service_id: idsOf("services"), other: ["", "shop_agent", "../..", "true"] },
  };
}

/** A refusal is fine. Any other exception is a fault of the daemon. */
export function ignoreRefusal(error: unknown): void {
  if (!(error instanceof OperationalError) || error.code === "internal") throw error;
}

/** Valid requests to vary. Those of other methods are random in every field. */
function validRequests({ cluster }: SharedCluster, prng: Prng): ReadonlyMap<unknown, unknown> {
  const name = `shop_${prng.below(1000)}`;
  const key = cluster.view((tx) => tx.secrets.byName("shop_key"));
  const labels = {
    ...key?.spec.annotations.labels,
    [STACK_LABEL]: "shop",
    "skein.stack.base": "shop_key",
  };
  const spec = makeSecretSpec({
    annotations: { name, labels, indices: [] },
    data: Buffer.from("the deployer's"),
  });
  const stackLabels = { [STACK_LABEL]: "shop", "com.docker.stack.image": IMAGES.later };
  const idle = mounting(name, ["shop_data"], { replicas: 0, labels: stackLabels });
  const container = { ...idle.task.container!, image: IMAGES.later + digest("b") };
  return new Map<unknown, unknown>([
    [ControlService.CreateSecret, makeCreateSecretRequest({ spec })],
    [
      ProjectsService.TakePoint,
      { name: prng.pick(["shop", "bank"]), isRollback: false, isEarly: false },
    ],
    [ProjectsService.Rewind, { name: prng.pick(["shop", "bank"]), release: 1, dryRun: false }],
    [ControlService.CreateConfig, makeCreateConfigRequest({ spec })],
    [
      ControlService.CreateService,
      makeCreateServiceRequest({ spec: { ...idle, task: { ...idle.task, container } } }),
    ],
  ]);
}

/** Calls some of the methods that a deployer has, and changes its project's record. */
export async function deployerWrites(shop: SharedCluster, prng: Prng): Promise<void> {
  const random = new RandomMessages(prng, vocabularyOf(shop, prng));
  const valid = validRequests(shop, prng);
  for (const method of METHODS.filter((each) => deployerMethod(each as Unary)) as Unary[]) {
    if (prng.unit() < 0.4) continue;
    const request = random.vary(method, valid.get(method), valid.has(method) ? 0.01 : 0.7);
    await shop.call("deployer", method, request).catch(ignoreRefusal);
  }
  for (let count = 0; count < 2; count++) {
    const { project } = await shop.lock("deployer");
    const state = project?.state ?? makeProjectState();
    const release = prng.unit() < 0.2 ? makeRelease() : undefined;
    const varied = random.vary(
      ProjectsService.Update,
      makeUpdateProjectRequest({ state, release }),
      0.8,
    );
    const request = {
      ...varied,
      name: "shop",
      lockId: "deployer",
      release: release && varied.release,
    };
    await shop.call("deployer", ProjectsService.Update, request).catch(ignoreRefusal);
  }
}

/** Calls every method that a worker has, with the identity of the suspect node. */
export async function workerWrites(shop: SharedCluster, prng: Prng): Promise<void> {
  const { cluster } = shop;
  const random = new RandomMessages(prng, vocabularyOf(shop, prng));
  const machine = cluster.machine(SUSPECT);
  const channel = cluster.network
    .dialer(machine.process!, () => cluster.memberOf(machine)?.credentials)
    .certified(cluster.memberOf(cluster.machine("m1"))!.state.advertiseAddress);
  const own = METHODS.filter(
    ({ authorized }) =>
      Array.isArray(authorized) && (authorized as readonly NodeRole[]).includes(NodeRole.WORKER),
  );
  // The node's own agent reports again after it has lost a stream, so the other calls come last.
  for (const isUnary of [false, true]) {
    const controller = new AbortController();
    const calls = prng
      .shuffle(own.filter(({ kind }) => (kind === "unary") === isUnary))
      .map((method) =>
        send(channel, method, random.vary(method, undefined, 0.7), controller.signal).catch(
          ignoreRefusal,
        ),
      );
    await cluster.sim.advance(1000);
    controller.abort();
    await cluster.sim.finish(Promise.all(calls));
    await cluster.sim.advance(10_000);
  }
  channel.close();
}

async function send(
  channel: Channel,
  method: AnyMethod,
  request: unknown,
  signal: AbortSignal,
): Promise<void> {
  const { kind } = method;
  if (kind === "unary") await channel.unary({ ...method, kind }, request, { signal });
  else if (kind === "serverStream")
    for await (const _ of channel.serverStream({ ...method, kind }, request, { signal })) continue;
  else {
    const stream = channel.clientStream({ ...method, kind }, { signal });
    await stream.send(request);
    await stream.finish();
  }
}

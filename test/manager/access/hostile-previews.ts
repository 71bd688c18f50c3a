// Production beside a token for previews, and an admin's stacks whose names fit its pattern.

import type { Prng } from "../../../src/base/prng.ts";
import { IMAGES as STORED } from "../../../src/manager/images/image-records.ts";
import { PROJECTS } from "../../../src/manager/replicated-store/records/project-records.ts";
import type { Caller } from "../../../src/model/access/caller.ts";
import { stackOf } from "../../../src/model/access/rules/scope.ts";
import {
  makeAnnotations,
  makeCreateSecretRequest,
  makeCreateServiceRequest,
  makeLockProjectRequest,
  makeRemoveVolumeCopiesRequest,
  makeSecretReference,
  makeFileTarget,
  makeSecretSpec,
  makeStoredImage,
  makeUpdateProjectRequest,
  type CreateServiceRequest,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { timestampOf } from "../../../src/model/time.ts";
import type { UnaryMethod } from "../../../src/system/rpc.ts";
import { deployerMethod } from "../../../src/wire/deployer-methods.ts";
import {
  ControlService,
  ProjectsService,
  VolumesService,
} from "../../../src/wire/generated/services.ts";
import { mounting } from "../../support/volumes.ts";
import { ignoreRefusal } from "./hostile-writes.ts";
import { METHODS, RandomMessages } from "./random-messages.ts";
import { SharedCluster, digest, plain } from "./shared-cluster.ts";

export const PREVIEWER = {
  kind: "token",
  name: "previews",
  stacks: ["shop-pr-*"],
  domain: "pr.example.org",
} as const satisfies Caller;

/** Each of these stacks has only the one thing that it is named after. */
export const REMAINS = ["service", "secret", "volume", "image", "record", "mount", "longer"].map(
  (kind) => `shop-pr-${kind}`,
);
export const FREE = ["shop-pr-1", "shop-pr-2"];
const STACKS = [...FREE, ...FREE, ...REMAINS, "shop", "shop-pr-1_x", "shop-pr-*"];
const HOSTS = ["shop.example.org", "mail.example.org", "pr.example.org", "*.pr.example.org"];

export async function production(): Promise<SharedCluster> {
  const shop = await SharedCluster.up();
  const { cluster, scene } = shop;
  shop.writeFile("shop/key", "the admin's");
  const web = { secrets: ["key"], "x-skein": { route: HOSTS[0], probe: "off" } };
  shop.write(
    { web: plain({ ...web, volumes: ["data:/data"] }) },
    { secrets: { key: { file: "key" } }, volumes: { data: {} } },
  );
  await shop.must("admin", "up");
  for (const stack of ["shop", ...FREE])
    await shop.must(
      "admin",
      `swarm update --label-add skein.share.${stack}=secret:*,volume:*,route:*`,
    );
  for (const request of [
    serviceRequest("shop-pr-service", "web"),
    serviceRequest("shop-pr-longer_x", "web"),
    serviceRequest("bank", "web", { volume: "shop-pr-mount_data" }),
  ])
    await shop.call("admin", ControlService.CreateService, request);
  await shop.must("admin", `secret create --label ${STACK_LABEL}=shop-pr-secret key key`);
  await scene.addCopy("shop-pr-volume_data", "w1");
  await shop.call("admin", ProjectsService.Lock, lockRequest("shop-pr-record"));
  await addImage(shop, "shop-pr-image-web");
  await cluster.sim.advance(10_000);
  return shop;
}

export function addImage({ cluster }: SharedCluster, name: string): Promise<void> {
  const pushedAt = timestampOf(cluster.leader!.process!.clock.wallMs());
  const image = makeStoredImage({ name, digest: digest("c").slice(1), tags: ["latest"], pushedAt });
  const { store } = cluster.managerOf(cluster.leader!)!;
  return cluster.sim.finish(store.update((tx) => STORED.put(tx, name + digest("c"), image)));
}

export function lockRequest(name: string): ReturnType<typeof makeLockProjectRequest> {
  return makeLockProjectRequest({ name, lockId: "lock", command: "up", author: "anna" });
}

export function serviceRequest(
  stack: string,
  key: string,
  {
    volume,
    route,
    secretId,
  }: { volume?: string; route?: string; secretId?: string | undefined } = {},
): CreateServiceRequest {
  const labels = { [STACK_LABEL]: stack, ...(route && { "skein.route": route }) };
  const spec = mounting(`${stack}_${key}`, volume ? [volume] : [], { replicas: 0, labels });
  const file = makeFileTarget({ name: "key", uid: "0", gid: "0" });
  const secrets = secretId ? [makeSecretReference({ secretId, secretName: "shop_key", file })] : [];
  const container = { ...spec.task.container!, secrets };
  return makeCreateServiceRequest({ spec: { ...spec, task: { ...spec.task, container } } });
}

/** Returns everything that is not in one of the free stacks. */
export function adminsState({ cluster, scene }: SharedCluster): unknown {
  const isAdmins = (name = ""): boolean => !FREE.includes(name);
  return cluster.view((tx) => ({
    specs: [tx.services, tx.secrets, tx.configs, tx.networks].map((table) =>
      table.all().flatMap(({ spec }) => (isAdmins(stackOf(spec.annotations)) ? [spec] : [])),
    ),
    records: PROJECTS.keys(tx)
      .filter(isAdmins)
      .map((name) => PROJECTS.get(tx, name)),
    images: STORED.keys(tx),
    data: ["m1", "w1", "w2", "w3"].map((host) =>
      ["shop_data", "shop-pr-volume_data"].map((name) => scene.volumesOn(host).get(name)?.data),
    ),
  }));
}

/** Calls each method of a deployer at random, and sends valid requests that reach for an admin's things. */
export async function previewerWrites(shop: SharedCluster, prng: Prng): Promise<void> {
  const idsOf = (kind: "services" | "secrets" | "networks"): string[] =>
    shop.cluster.view((tx) => tx[kind].all().map(({ id }) => id));
  const send = <Request, Response>(method: UnaryMethod<Request, Response>, request: Request) =>
    shop.call(PREVIEWER, method, request).catch(ignoreRefusal);
  const volumes = STACKS.map((stack) => `${stack}_data`);
  const random = new RandomMessages(prng, {
    ...{ name: [...STACKS, ...volumes], key: shop.cluster.view((tx) => STORED.keys(tx)) },
    ...{
      service_id: idsOf("services"),
      secret_id: idsOf("secrets"),
      network_id: idsOf("networks"),
    },
  });
  for (const method of METHODS as UnaryMethod<unknown, unknown>[]) {
    if (deployerMethod(method)) await send(method, random.vary(method, undefined, 0.7));
  }
  const secretId = shop.cluster.view((tx) => tx.secrets.byName("shop_key")?.id);
  for (const stack of STACKS) {
    const key = `s${prng.below(1e6)}`;
    const own = { volume: `${stack}_data`, route: `${key}.pr.example.org` };
    for (const reach of [
      {},
      { route: prng.pick(HOSTS) },
      { volume: prng.pick(volumes) },
      { secretId },
    ].toReversed())
      await send(ControlService.CreateService, serviceRequest(stack, key, { ...own, ...reach }));
    const annotations = makeAnnotations({
      name: `${stack}_${key}`,
      labels: { [STACK_LABEL]: stack },
    });
    const spec = makeSecretSpec({ annotations, data: Buffer.from("the token's") });
    await send(ControlService.CreateSecret, makeCreateSecretRequest({ spec }));
    await send(VolumesService.Remove, makeRemoveVolumeCopiesRequest({ name: own.volume }));
    await send(ProjectsService.Lock, lockRequest(stack));
    await send(
      ProjectsService.Update,
      makeUpdateProjectRequest({ name: stack, lockId: "lock", clear: true, unlock: true }),
    );
  }
}

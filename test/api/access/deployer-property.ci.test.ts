import test from "ava";
import { Prng } from "../../../src/base/prng.ts";
import {
  makeListServicesRequest,
  makeTask,
  type Service,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { containerConfig } from "../../../src/worker/engine/docker/container-config.ts";
import { never } from "../../node/machines.ts";
import { forSeeds } from "../../support/seeds.ts";
import {
  BIND,
  HOST_ACCESS,
  container,
  inStack,
  network,
  read,
  secret,
  specOf,
  update,
  volume,
} from "./deployer-cases.ts";
import { openRoleScene, type Answer, type RoleScene, type Send } from "./scene.ts";

const ROUNDS = 40;
/** Sent at once, so that they race. */
const REQUESTS_PER_ROUND = 8;
const STACKS = ["shop", "shop_x", "blog"] as const;
/** `shop` with `x_aa` gives the same name as `shop_x` with `aa`. */
const KEYS = ["aa", "bb", "x_aa", "root", "former"];

interface Listed {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
  readonly stack: string | undefined;
  readonly spec: object;
}

interface Named {
  readonly Name: string;
  readonly Labels?: Record<string, string> | null;
}

async function listAll(admin: Send): Promise<readonly Listed[]> {
  const lists = ["services", "secrets", "configs", "networks", "nodes"].map(async (kind) => {
    const all = await read<(Named & { ID?: string; Id: string; Spec?: Named })[]>(
      admin,
      `/${kind}`,
    );
    return all.map((each) => {
      const spec = each.Spec ?? each;
      return {
        kind,
        id: each.ID ?? each.Id,
        name: spec.Name,
        stack: spec.Labels?.[STACK_LABEL],
        spec,
      };
    });
  });
  return (await Promise.all(lists)).flat();
}

/** Mostly valid, so that later requests find objects to act on. */
function randomRequest(
  prng: Prng,
  send: Send,
  own: string,
  all: readonly Listed[],
): Promise<Answer> {
  const stack = (): string => (prng.below(5) > 0 ? own : prng.pick(STACKS));
  const name = (): string => `${stack()}_${prng.pick(KEYS)}`;
  const existing = (kind: string): Listed => prng.pick(all.filter((each) => each.kind === kind));
  const kind = prng.pick(["services", "services", "services", "secrets", "configs", "networks"]);
  const [target, key] = [existing(kind), existing("secrets")];
  const part = prng.pick([
    prng.pick(HOST_ACCESS)[0],
    volume(name()),
    volume("shop_x_aa"),
    network(existing("networks").id),
    secret(key.id, key.name),
    container({ Env: [`A=${prng.below(9)}`] }),
  ]);
  const body = (Name: string): unknown => {
    if (kind === "services") return specOf(stack(), "", part, { Name });
    const rest =
      kind === "networks" ? { Driver: "overlay" } : { Data: prng.pick(["eA==", "eQ=="]) };
    return { Name, ...inStack(stack()), ...rest };
  };
  const path = `/${kind}/${prng.pick([target.id, target.name, target.id.slice(0, 8)])}`;
  const create = (): Promise<Answer> => send(`POST /${kind}/create`, body(name()));
  return prng.pick([
    create,
    create,
    () => update(send, path, body(target.name)),
    () => update(send, path, body(target.name), "&rollback=previous"),
    () => send(`POST ${path}/rollback?revision=${1 + prng.below(2)}`),
    () => send(`DELETE ${path}`),
    () => send("POST /swarm/check-stack", { RemovedServiceIDs: [target.id] }),
  ])();
}

/** Judges what a node would send to its engine, without the rules under test. */
function hostAccessOf({ spec }: Service): readonly string[] {
  const { annotations: serviceAnnotations, task } = spec;
  const config = containerConfig(makeTask({ spec: task, serviceAnnotations }), "node");
  const { Mounts, RestartPolicy: _, ...others } = config["HostConfig"] as Record<string, unknown>;
  return [
    ...Object.keys(others),
    ...(/bind|DriverConfig/.exec(JSON.stringify(Mounts ?? [])) ?? []),
    ...(spec.endpoint?.ports ?? []).map(({ publishedPort }) => `port ${publishedPort}`),
  ];
}

async function populate({ admin }: RoleScene): Promise<void> {
  for (const kind of ["secrets", "configs"])
    await admin(`POST /${kind}/create`, { Name: "blog_aa", Data: "eA==", ...inStack("blog") });
  await admin("POST /networks/create", { Name: "blog_aa", Driver: "overlay", ...inStack("blog") });
  await admin("POST /services/create", specOf("blog", "aa", volume("blog_aa")));
  for (const key of ["root", "former"])
    await admin("POST /services/create", specOf("shop", key, BIND));
  await update(admin, "/services/shop_former", specOf("shop", "former"));
}

test("deployer: no sequence of requests changes another stack or reaches the host", (t) =>
  forSeeds(t, 1, async (seed) => {
    const [prng, scene] = [new Prng(seed), await openRoleScene(t)];
    await populate(scene);
    const volumeUsers = new Map<string, string | undefined>();
    let [all, acceptedCount] = [await listAll(scene.admin), 0];
    for (let round = 0; round < ROUNDS; round++) {
      const own = prng.pick(["shop", "shop_x"] as const);
      const isForeign = ({ stack, name, kind }: Listed): boolean =>
        stack !== own || (kind === "services" && name === "shop_root");
      const before = all;
      const answers = await Promise.all(
        Array.from({ length: REQUESTS_PER_ROUND }, () =>
          randomRequest(prng, scene.deployers[own], own, before),
        ),
      );
      acceptedCount += answers.filter(({ status }) => status === 201).length;
      all = await listAll(scene.admin);

      t.deepEqual(
        answers.filter(({ text }) => text.includes("Internal error")),
        [],
      );
      t.deepEqual(all.filter(isForeign), before.filter(isForeign));
      const stackById = new Map(all.map(({ id, stack }) => [id, stack]));
      const { services } = await scene.machine.daemon
        .control()
        .unary(ControlService.ListServices, makeListServicesRequest(), { signal: never });
      for (const service of services.filter(({ spec }) => spec.annotations.name !== "shop_root")) {
        const [stack, { networks, container: spec }] = [
          stackById.get(service.id),
          service.spec.task,
        ];
        t.deepEqual(hostAccessOf(service), []);
        for (const { target } of networks) t.is(stackById.get(target), stack);
        for (const { secretId } of spec!.secrets) t.is(stackById.get(secretId), stack);
        for (const { source } of spec!.mounts) {
          t.is(volumeUsers.get(source) ?? stack, stack, source);
          volumeUsers.set(source, stack);
        }
      }
    }
    t.true(acceptedCount >= 5, "the deployers must also succeed");
    await scene.machine.stop(); // The next seed uses the same port.
  }));

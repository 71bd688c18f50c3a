import { assert } from "../../src/base/assert.ts";
import { OperationalError } from "../../src/base/errors.ts";
import type { Prng } from "../../src/base/prng.ts";
import {
  RestartPolicy_RestartCondition,
  makeAnnotations,
  makeConfigReference,
  makeConfigSpec,
  makeContainerSpec,
  makeCreateConfigRequest,
  makeCreateSecretRequest,
  makeFileTarget,
  makeListConfigsRequest,
  makeListSecretsRequest,
  makeRemoveConfigRequest,
  makeRemoveSecretRequest,
  makeReplicatedService,
  makeRestartPolicy,
  makeSecretReference,
  makeSecretSpec,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateConfig,
  type Config,
  type Secret,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { durationOf } from "../../src/model/time.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { formatLine } from "../simulator/log.ts";
import type { Operator } from "../simulator/operator.ts";
import {
  inspect,
  remove,
  forceUpdate,
  scale,
  setAvailability,
  onRandomService,
  type Action,
  type Workload,
} from "./workloads.ts";
import { between } from "../support/random.ts";

/** Appears only in secret data, so that leaks can be found. */
const MARK = "open-sesame";
const SERVICES = ["web", "api", "jobs"];
const NAMES_PER_KIND = 5;
const MAX_REFERENCES_PER_KIND = 2;

const createSecret: Action["act"] = async (operator, prng) => {
  const data = new TextEncoder().encode(`${MARK} ${operator.data.next()}`);
  const annotations = makeAnnotations({ name: `secret-${between(prng, 1, NAMES_PER_KIND)}` });
  const spec = makeSecretSpec({ annotations, data });
  const { secret } = await operator.call(
    ControlService.CreateSecret,
    makeCreateSecretRequest({ spec }),
  );
  if (secret === undefined) throw new OperationalError("internal", "Created, but no secret");
  operator.data.created(`secret/${secret.id}`, data);
};

const createConfig: Action["act"] = async (operator, prng) => {
  const data = new TextEncoder().encode(`config ${operator.data.next()}`);
  const annotations = makeAnnotations({ name: `config-${between(prng, 1, NAMES_PER_KIND)}` });
  const spec = makeConfigSpec({ annotations, data });
  const { config } = await operator.call(
    ControlService.CreateConfig,
    makeCreateConfigRequest({ spec }),
  );
  if (config === undefined) throw new OperationalError("internal", "Created, but no config");
  operator.data.created(`config/${config.id}`, data);
};

/** Lists secrets and configs, and asserts that the response contains no secret data. */
async function list(operator: Operator): Promise<[readonly Secret[], readonly Config[]]> {
  const { secrets } = await operator.call(ControlService.ListSecrets, makeListSecretsRequest());
  for (const { spec } of secrets)
    assert(spec?.data.length === 0, "A response contains secret data");
  const { configs } = await operator.call(ControlService.ListConfigs, makeListConfigsRequest());
  return [secrets, configs];
}

/** Builds a task spec that uses a random subset of the existing secrets and configs. */
async function randomTaskSpec(operator: Operator, prng: Prng): Promise<TaskSpec> {
  const [secrets, configs] = await list(operator);
  const someOf = <T>(all: readonly T[]): readonly T[] =>
    prng.shuffle(all).slice(0, between(prng, 0, MAX_REFERENCES_PER_KIND));
  return makeTaskSpec({
    container: makeContainerSpec({
      image: "busybox",
      secrets: someOf(secrets).map(({ id, spec }) =>
        makeSecretReference({
          secretId: id,
          secretName: spec?.annotations?.name ?? "",
          file: makeFileTarget({ name: spec?.annotations?.name ?? "", mode: 0o400 }),
        }),
      ),
      configs: someOf(configs).map(({ id, spec }) =>
        makeConfigReference({
          configId: id,
          configName: spec?.annotations?.name ?? "",
          file: makeFileTarget({ name: spec?.annotations?.name ?? "", mode: 0o444 }),
        }),
      ),
    }),
    restart: makeRestartPolicy({
      condition: RestartPolicy_RestartCondition.ANY,
      delay: durationOf(500),
    }),
  });
}

const createService: Action["act"] = async (operator, prng) => {
  const task = await randomTaskSpec(operator, prng);
  await operator.declare(
    makeServiceSpec({
      annotations: makeAnnotations({ name: prng.pick(SERVICES) }),
      task,
      replicated: makeReplicatedService({ replicas: between(prng, 1, 5) }),
      // Tasks killed by faults must not pause the update.
      update: makeUpdateConfig({ parallelism: between(prng, 0, 2), maxFailureRatio: 1 }),
    }),
  );
};

const replace = onRandomService(async (operator, name, prng) => {
  const task = await randomTaskSpec(operator, prng);
  await operator.alter(name, (spec) => ({ ...spec, task }));
});

const removeData: Action["act"] = async (operator, prng) => {
  const [secrets, configs] = await list(operator);
  const names = [
    ...secrets.map(({ id }) => `secret/${id}`),
    ...configs.map(({ id }) => `config/${id}`),
  ];
  if (names.length === 0) return;
  const name = prng.pick(names);
  const id = name.slice("secret/".length);
  operator.data.removing(name);
  if (name.startsWith("secret")) {
    await operator.call(ControlService.RemoveSecret, makeRemoveSecretRequest({ secretId: id }));
  } else {
    await operator.call(ControlService.RemoveConfig, makeRemoveConfigRequest({ configId: id }));
  }
  operator.data.removed(name);
};

/** Creates and removes secrets and configs, and changes the services that use them. */
export const SECRETS: Workload = [
  { name: "create a secret", weight: 3, act: createSecret },
  { name: "create a config", weight: 2, act: createConfig },
  { name: "create", weight: 3, act: createService },
  { name: "replace", weight: 4, act: replace },
  { name: "remove data", weight: 3, act: removeData },
  { name: "renew", weight: 1, act: forceUpdate },
  { name: "scale", weight: 1, act: scale },
  { name: "look", weight: 1, act: inspect },
  { name: "remove", weight: 1, act: remove },
  { name: "availability", weight: 1, act: setAvailability },
];

/**
 * Fails the run if a secret is logged. Returns a final check of the acknowledged writes and the
 * workers' disks.
 */
export function watchSecrets(cluster: SimCluster): () => void {
  cluster.sim.logBook.onLine((line) => {
    if (formatLine(line).includes(MARK))
      cluster.sim.fail(new Error("A log line contains secret data"));
  });
  return () => {
    cluster.view((tx) => cluster.operator.data.check(tx));
    for (const machine of cluster.machines) {
      if (!machine.name.startsWith("w")) continue;
      for (const { contents, durableContents } of machine.disks) {
        for (const value of [...contents.values(), ...durableContents.values()]) {
          const text = new TextDecoder().decode(value);
          assert(!text.includes(MARK), `${machine.name} has a secret on its disk`);
        }
      }
    }
  };
}

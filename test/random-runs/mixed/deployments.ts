import type { Prng } from "../../../src/base/prng.ts";
import { isWanted } from "../../../src/manager/orchestrator/task-order.ts";
import { canaryPhaseOf } from "../../../src/manager/orchestrator/update/canary-specs.ts";
import { revisionsOf } from "../../../src/manager/replicated-store/records/revision-records.ts";
import type { Change } from "../../../src/manager/store/store.ts";
import {
  RestartPolicy_RestartCondition,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  UpdateServiceRequest_Rollback,
  UpdateStatus_UpdateState,
  makeAnnotations,
  makeFileTarget,
  makeNetworkAttachmentConfig,
  makeNetworkSpec,
  makeRemoveNetworkRequest,
  makeRestartPolicy,
  makeSecretReference,
  makeSecretSpec,
  makeUpdateConfig,
  type SecretReference,
  type Service,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { durationOf } from "../../../src/model/time.ts";
import { ChangesService, ControlService } from "../../../src/wire/generated/services.ts";
import { fateByCommand } from "../../simulator/fate.ts";
import { between, chance } from "../../support/random.ts";
import { mounting } from "../../support/volumes.ts";
import type { Feature } from "./feature.ts";
import { SERVICES, labelled, withContainer, type Scene } from "./scene.ts";

const { UPDATING, PAUSED, COMPLETED, ROLLBACK_STARTED, ROLLBACK_COMPLETED } =
  UpdateStatus_UpdateState;
const { START_FIRST, STOP_FIRST } = UpdateConfig_UpdateOrder;

/** Prefixes of images that run, that cannot be pulled, and that cannot start. */
const [GOOD, MISTYPED, BROKEN] = ["app:", "mistyped:", "broken:"];
const [PULL_ERROR, START_ERROR] = ["manifest unknown", "exec format error"];
const PULL_MS = 300;

export const SERVICE_BASICS: Feature = {
  name: "services",
  share: 1,
  async setUp({ operator, specs }, prng) {
    const { network } = await operator.call(ControlService.CreateNetwork, {
      spec: makeNetworkSpec({ annotations: makeAnnotations({ name: "shop" }) }),
    });
    const networks = [makeNetworkAttachmentConfig({ target: network?.id ?? "" })];
    const restart = makeRestartPolicy({
      condition: RestartPolicy_RestartCondition.ANY,
      delay: durationOf(3000),
    });
    for (const name of SERVICES) {
      const labels = { [LABELS.patience.key]: prng.pick(["0s", "5s"]) };
      const spec =
        name === "db"
          ? mounting(name, [name], { labels })
          : mounting(name, [], { labels, replicas: 2 });
      const order = name === "web" && chance(prng, 0.3) ? START_FIRST : STOP_FIRST;
      const update = makeUpdateConfig({ parallelism: 1, monitor: durationOf(1000), order });
      const stopping = withContainer({
        command: prng.pick([[], ["stubborn"]]),
        stopGracePeriod: durationOf(2000),
      });
      specs.set(
        name,
        stopping({ ...spec, task: { ...spec.task, networks, restart }, update, rollback: update }),
      );
    }
  },
  commands: [
    {
      name: "scale",
      weight: 1,
      run: (scene, prng) =>
        scene.update("web", (spec) => ({ ...spec, replicated: { replicas: between(prng, 1, 4) } })),
    },
    {
      name: "remove a network in use",
      weight: 0.3,
      run(scene: Scene): Promise<unknown> {
        const networkId = scene.view((tx) => tx.networks.byName("shop")?.id);
        return scene.operator.call(
          ControlService.RemoveNetwork,
          makeRemoveNetworkRequest({ networkId }),
        );
      },
    },
  ],
};

export const UPDATES: Feature = {
  name: "updates",
  share: 1,
  setUp({ cluster }) {
    for (const { engine } of cluster.machines) {
      engine.registry = (image) => (image.startsWith(MISTYPED) ? PULL_ERROR : PULL_MS);
      engine.fateOf = (task) =>
        task.spec.container?.image.startsWith(BROKEN) === true
          ? { startError: START_ERROR }
          : fateByCommand(task);
    }
  },
  commands: [
    { name: "update", weight: 2, run: deploy(GOOD) },
    { name: "update to a mistyped tag", weight: 3, keepsReplicas: true, run: deploy(MISTYPED) },
    { name: "update to a broken image", weight: 0.7, run: deploy(BROKEN) },
  ],
  effects: { paused: entersState(PAUSED), completed: entersState(COMPLETED) },
  cause({ id }, tx) {
    const images = tx.tasks
      .ofService(id)
      .filter(isWanted)
      .map(({ spec }) => spec.container?.image ?? "");
    const errors = images.flatMap((image) =>
      image.startsWith(MISTYPED) ? PULL_ERROR : image.startsWith(BROKEN) ? START_ERROR : [],
    );
    return errors.length > 0 ? new RegExp(errors.join("|")) : undefined;
  },
  async repair(scene) {
    for (const name of SERVICES) {
      const { spec, updateStatus } = scene.service(name);
      const isDone = [undefined, COMPLETED, ROLLBACK_COMPLETED].some(
        (state) => state === updateStatus?.state,
      );
      const isBad = [MISTYPED, BROKEN].some((each) => spec.task.container?.image.startsWith(each));
      const fixed = withContainer({ image: scene.unique(GOOD) })(spec);
      if (isBad || !isDone)
        await scene.update(name, () => labelled({ [LABELS.canary.key]: "0" })(fixed));
    }
  },
};

export const CANARIES: Feature = {
  name: "canaries",
  setUp(scene, prng) {
    for (const name of prng.pick([["web"], SERVICES])) {
      const timer = chance(prng, 0.3) && { [LABELS.promoteAfter.key]: "3s" };
      scene.configure(name, labelled({ [LABELS.canary.key]: "1", ...timer }));
    }
  },
  commands: [
    {
      name: "promote",
      weight: 1.5,
      run(scene: Scene): Promise<unknown> {
        const services = SERVICES.map((name) => scene.service(name));
        const { id } =
          services.find((each) => canaryPhaseOf(each) === "ready") ?? scene.service("web");
        return scene.operator.call(ChangesService.Promote, { serviceId: id });
      },
    },
  ],
  effects: {
    ready: becomes((service) => canaryPhaseOf(service) === "ready"),
    failed: becomes((service) => canaryPhaseOf(service) === "failed"),
  },
};

export const ROLLBACKS: Feature = {
  name: "rollbacks",
  setUp(scene, prng) {
    const failureAction = UpdateConfig_FailureAction.ROLLBACK;
    scene.configure(prng.pick(SERVICES), (spec) => ({
      ...spec,
      update: makeUpdateConfig({ ...spec.update, failureAction }),
    }));
  },
  commands: [
    {
      name: "rollback",
      weight: 1,
      run: (scene, prng) =>
        scene.update(prng.pick(SERVICES), (spec) => spec, {
          rollback: UpdateServiceRequest_Rollback.PREVIOUS,
        }),
    },
    {
      name: "rollback --to",
      weight: 1,
      run(scene: Scene, prng: Prng): Promise<unknown> {
        const service = scene.service(prng.pick(SERVICES));
        const { revision } = prng.pick(scene.view((tx) => revisionsOf(tx, service)));
        return scene.operator.call(ChangesService.Restore, {
          serviceId: service.id,
          revision: revision.number,
        });
      },
    },
  ],
  effects: { completed: entersState(ROLLBACK_COMPLETED) },
};

export const SECRETS: Feature = {
  name: "secrets",
  async setUp(scene) {
    for (const name of SERVICES)
      scene.configure(name, withContainer({ secrets: [await createSecret(scene)] }));
  },
  commands: [
    {
      name: "replace a secret",
      weight: 1.5,
      async run(scene: Scene, prng: Prng): Promise<void> {
        const image = scene.unique(prng.pick([GOOD, MISTYPED, BROKEN]));
        const secrets = [await createSecret(scene)];
        await scene.update(prng.pick(SERVICES), withContainer({ image, secrets }));
        if (chance(prng, 0.5)) await removeSecrets(scene);
      },
    },
    { name: "remove all secrets", weight: 0.5, keepsReplicas: true, run: removeSecrets },
  ],
  effects: { removed: ({ kind, action }) => kind === "secret" && action === "remove" },
};

export function isUpdating({ updateStatus }: Service): boolean {
  return updateStatus?.state === UPDATING || updateStatus?.state === ROLLBACK_STARTED;
}

/** As in Swarm, an automatic rollback deploys the previous spec, even if that never worked. */
export function hasRolledBackToBroken({ spec, updateStatus }: Service): boolean {
  return (
    updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_PAUSED &&
    spec.task.container?.image.startsWith(BROKEN) === true
  );
}

function deploy(prefix: string): (scene: Scene, prng: Prng) => Promise<void> {
  return (scene, prng) =>
    scene.update(prng.pick(SERVICES), withContainer({ image: scene.unique(prefix) }));
}

async function createSecret(scene: Scene): Promise<SecretReference> {
  const name = scene.unique("password-");
  const spec = makeSecretSpec({ annotations: makeAnnotations({ name }), data: Buffer.from(name) });
  const { secret } = await scene.operator.call(ControlService.CreateSecret, { spec });
  const file = makeFileTarget({ name: "password", mode: 0o400 });
  return makeSecretReference({ secretId: secret?.id ?? "", secretName: name, file });
}

/** Relies on the managers to refuse those that are needed. */
async function removeSecrets(scene: Scene): Promise<void> {
  const { operator } = scene;
  for (const { id } of scene.view((tx) => tx.secrets.all()))
    await operator.attempt(async () => {
      await operator.call(ControlService.RemoveSecret, { secretId: id });
    });
}

function entersState(state: UpdateStatus_UpdateState): (change: Change) => boolean {
  return becomes(
    ({ spec, updateStatus }) =>
      SERVICES.includes(spec.annotations.name) && updateStatus?.state === state,
  );
}

function becomes(holds: (service: Service) => boolean): (change: Change) => boolean {
  return (change) =>
    change.kind === "service" &&
    change.action === "update" &&
    holds(change.object) &&
    !holds(change.previous);
}

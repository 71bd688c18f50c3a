import test from "ava";
import {
  makeAnnotations,
  makeContainerSpec,
  makeFileTarget,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
} from "../../src/model/generated/types.ts";
import { historyOf } from "../../src/features/plans/node/history.ts";
import { ChangesService, ControlService } from "../../src/wire/generated/services.ts";
import { webService, withImage } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { ChangeScene, withSecret } from "./change-scene.ts";
import { revisionsOf } from "../../src/manager/replicated-store/records/revision-records.ts";
import { ServiceCodec } from "../../src/wire/generated/codecs.ts";
import { LABELS } from "../../src/model/labels/table.ts";

async function start() {
  const scene = new ChangeScene(1, [node("n1")]);
  const { service } = await scene.call(ControlService.CreateService, { spec: webService(1).spec });
  const { id: serviceId } = service!;
  return {
    scene,
    serviceId,
    restore: (revision: number) => scene.call(ChangesService.Restore, { serviceId, revision }),
    lines: () =>
      scene.store
        .view((tx) => historyOf(tx, serviceId))
        .map(({ number, author, fields }) => `${number} ${author} ${fields[0]?.after ?? ""}`),
    resourceCount: () => scene.store.view((tx) => tx.resources.size),
  };
}

test.serial("revisions: a create writes only the service, which carries its author", async (t) => {
  const { scene, serviceId, resourceCount } = await start();
  const replica = ServiceCodec.decode(ServiceCodec.encode(scene.service(serviceId)));
  const [first] = scene.store.view((tx) => revisionsOf(tx, replica));

  t.like(first?.revision, { author: "node:n1", cause: "created", at: replica.meta.createdAt });
  t.is(resourceCount(), 0);
});

test.serial("revisions: the last ten are kept, and go with their service", async (t) => {
  const { scene, serviceId, restore, lines, resourceCount } = await start();
  for (let version = 2; version <= 12; version++) {
    await scene.update(serviceId, withImage(`app:${version}`));
    await scene.update(serviceId, (spec) => spec);
  }
  await t.throwsAsync(restore(2), { message: /revision 2 of web does not exist: use one of 3, / });
  await restore(3);

  t.deepEqual(lines().slice(-2), ["12 node:n1 app:12", "13 node:n1 app:3"]);
  t.is(resourceCount(), 10);
  await scene.call(ControlService.RemoveService, { serviceId });
  t.is(resourceCount(), 0);
});

test.serial("revisions: an older leader's update and removal are made up for", async (t) => {
  const { scene, serviceId, lines, resourceCount } = await start();
  await scene.updateService(serviceId, withImage("app:2"));
  await scene.update(serviceId, withImage("app:3"));
  t.deepEqual(lines(), ["1 node:n1 ", "2  app:2", "3 node:n1 app:3"]);

  await scene.depose();
  await scene.sim.finish(scene.store.update((tx) => tx.remove("service", serviceId)));
  scene.lead();
  await scene.sim.advance(1000);
  t.is(resourceCount(), 0);
});

test.serial("revisions: a rollback names a removed secret, and accepts its namesake", async (t) => {
  const { scene, serviceId, restore } = await start();
  const spec = makeSecretSpec({ annotations: makeAnnotations({ name: "key" }) });
  const createSecret = (id: string) =>
    scene.sim.finish(scene.store.update((tx) => tx.create("secret", makeSecret({ id, spec }))));
  await createSecret("first");
  const file = makeFileTarget({ name: "key" });
  const secrets = [makeSecretReference({ secretId: "first", secretName: "key", file })];
  const container = makeContainerSpec({ image: "app:2", secrets });
  await scene.update(serviceId, (old) => ({ ...old, task: { ...old.task, container } }));
  await scene.update(serviceId, withImage("app:3"));
  await scene.sim.finish(scene.store.update((tx) => tx.remove("secret", "first")));

  await t.throwsAsync(restore(2), { message: /needs what was removed: secret key\./ });
  await createSecret("second");
  await restore(2);
  t.is(scene.service(serviceId).spec.task.container?.secrets[0]?.secretId, "second");
});

test.serial(
  "revisions: a rotated secret's first version does not replace a later one",
  async (t) => {
    const { scene, serviceId, restore } = await start();
    await scene.createSecret("first", "key");
    await scene.sim.advance(1000);
    await scene.createSecret("second", "key-2", { [LABELS.stackBase.key]: "key" });
    await scene.update(serviceId, withSecret("second"));
    await scene.update(serviceId, withImage("app:3"));
    await scene.sim.advance(60_000);
    await scene.call(ControlService.RemoveSecret, { secretId: "second" });

    await t.throwsAsync(restore(2), { message: /removed: a later version of secret key\./ });
  },
);

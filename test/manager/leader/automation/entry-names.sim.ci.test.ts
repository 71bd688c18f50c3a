import test from "ava";
import { confinedTx } from "../../../../src/manager/access/confined-tx.ts";
import { namesAwaitingDns } from "../../../../src/manager/control-api/services/entry.ts";
import {
  CERTIFICATE_KIND,
  MANAGED_NAME_KIND,
} from "../../../../src/manager/replicated-store/records/certificate-records.ts";
import type { WriteTx } from "../../../../src/manager/store/store.ts";
import {
  makeAnnotations,
  makeManagedName,
  makeSiteCertificate,
} from "../../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../../src/model/labels/stack-labels.ts";
import { LABELS } from "../../../../src/model/labels/table.ts";
import { labelled } from "../../../random-runs/mixed/scene.ts";
import { ENTRY_JOB } from "../../../support/entry.ts";
import { webService } from "../../support/cluster.ts";
import { A, EntryScene } from "./entry-scene.ts";

test.serial(
  "entry names: the job follows an admin's routes, and a deployer adds no name",
  async (t) => {
    const scene = await EntryScene.up();
    await scene.deploy(labelled({ [LABELS.entryZone.key]: "shop.test" })(ENTRY_JOB));
    /** Returns the names whose certificates wait right after the change. */
    const route = async (by: "admin" | "deployer", routes: string): Promise<readonly string[]> => {
      const labels = { [STACK_LABEL]: "shop", [LABELS.route.key]: routes };
      const web = webService(0, {
        id: "web",
        spec: { annotations: makeAnnotations({ name: "shop_web", labels }) },
      });
      const awaiting = await scene.sim.finish(
        scene.store.update((tx) => {
          const writer = by === "admin" ? tx : confinedTx(tx, { stacks: ["shop"] }, "token:ci");
          const stored = tx.services.get("web");
          if (stored) writer.update("service", { ...stored, spec: web.spec });
          else writer.create("service", web);
          return namesAwaitingDns(tx);
        }),
      );
      await scene.sim.advance(3000);
      return awaiting;
    };
    const inputs = () => scene.starts.map(({ entry }) => entry?.zone?.names.join());

    t.deepEqual(await route("admin", "shop.test,myshop.test"), ["shop.test"]);
    t.deepEqual(await route("deployer", "shop.test,mail.shop.test"), []);
    t.like(scene.status().jobs[0], { isApplied: true, refusedNames: ["mail.shop.test"] });
    t.regex(await scene.explain(), /It follows shop.test\./);
    await route("deployer", "mail.shop.test");
    await scene.change("n1", labelled({ [LABELS.entry.key]: "off" }));
    await route("deployer", "shop.test,mail.shop.test");
    t.true(scene.starts.at(-1)?.entry?.zone?.formerAddresses.includes(A));
    await scene.edit(labelled({ [LABELS.entryNames.key]: "mail.shop.test" }));
    await scene.sim.advance(3000);

    t.deepEqual(inputs(), ["", "shop.test", "", "", "shop.test", "mail.shop.test,shop.test"]);
  },
);

test.serial("entry names: previews share the wildcard of their domain", async (t) => {
  const scene = await EntryScene.up();
  await scene.deploy(labelled({ [LABELS.entryZone.key]: "shop.test" })(ENTRY_JOB));

  for (const stack of ["pr-1", "pr-2"]) {
    const labels = { [STACK_LABEL]: stack, [LABELS.route.key]: `${stack}.pr.shop.test` };
    const annotations = makeAnnotations({ name: `${stack}_web`, labels });
    const web = webService(0, { id: stack, spec: { annotations } });
    const token = { stacks: ["pr-*"], domain: "pr.shop.test" };
    await scene.sim.finish(
      scene.store.update((tx) => confinedTx(tx, token, "token:ci").create("service", web)),
    );
    await scene.sim.advance(3000);
  }

  const zones = scene.starts.map(({ entry }) => [entry?.zone?.names, entry?.zone?.allowed]);
  t.deepEqual(zones, [
    [[], []],
    [["*.pr.shop.test"], []],
  ]);
  t.deepEqual(scene.status().jobs[0]?.refusedNames, []);
});

test.serial("entry names: a first certificate starts a run, and a renewal does not", async (t) => {
  const scene = await EntryScene.up();
  const zone = { [LABELS.entryZone.key]: "shop.test", [LABELS.entryNames.key]: "ssh.shop.test" };
  const write = async (change: (tx: WriteTx) => unknown): Promise<void> => {
    await scene.sim.finish(scene.store.update(change));
    await scene.sim.advance(3000);
  };
  const route = (name: string, labels: Record<string, string>) =>
    write((tx) => {
      const annotations = makeAnnotations({ name, labels });
      tx.create("service", webService(0, { id: name, spec: { annotations } }));
    });
  const issue = (id: string) =>
    write((tx) => {
      const current = id === "" ? undefined : makeSiteCertificate({ id, names: ["shop.test"] });
      MANAGED_NAME_KIND.put(tx, "shop.test", makeManagedName({ name: "shop.test", current }));
    });
  await route("web", { [LABELS.route.key]: "shop.test,www.shop.test" });
  await route("plain", { [LABELS.route.key]: "old.shop.test", [LABELS.routeHttp.key]: "only" });
  await scene.deploy(labelled(zone)(ENTRY_JOB));

  for (const id of ["", "first", "renewed"]) await issue(id);
  await write((tx) =>
    CERTIFICATE_KIND.put(tx, "own", makeSiteCertificate({ names: ["*.shop.test"] })),
  );

  t.deepEqual(
    scene.starts.map(({ entry }) => entry?.zone?.uncertified),
    [["shop.test", "www.shop.test"], ["www.shop.test"], []],
  );
  const tasks = scene.store.view((tx) => tx.tasks.ofService(scene.id));
  const variables = tasks.flatMap(({ spec }) => spec.container?.env ?? []);
  t.true(variables.includes("SKEIN_UNCERTIFIED_NAMES=www.shop.test"));
  t.true(variables.includes("SKEIN_UNROUTED_NAMES=ssh.shop.test"));
});

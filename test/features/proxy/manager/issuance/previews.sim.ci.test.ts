import test from "ava";
import { TOKENS } from "../../../../../src/manager/access/token-records.ts";
import { makeApiToken } from "../../../../../src/model/generated/types.ts";
import { IssuanceScene, SHOP } from "./issuance-scene.ts";

test.serial(
  "issuance: only a preview's certificate is deleted an hour after its route",
  async (t) => {
    const scene = await IssuanceScene.start();
    const { sim, store } = scene.cluster;
    const token = makeApiToken({ stacks: ["pr-*"], domain: "pr.example.org" });
    await sim.finish(store.update((tx) => TOKENS.put(tx, "previews", token)));
    await scene.route("web", `${SHOP},7.pr.example.org`);
    await sim.finish(store.update((tx) => tx.remove("service", tx.services.byName("web")!.id)));
    await scene.skip(0);

    await scene.skip(50 * 60_000);
    t.is(scene.keyCount, 3, "with the account's");
    await scene.skip(10 * 60_000);
    t.is(scene.keyCount, 2);
  },
);

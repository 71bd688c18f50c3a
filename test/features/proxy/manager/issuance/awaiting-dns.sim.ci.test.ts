import test from "ava";
import { proxySettings } from "../../../../../src/model/proxy/settings.ts";
import { planJobs } from "../../../../../src/features/proxy/core/certificates/jobs.ts";
import { readState } from "../../../../../src/features/proxy/manager/issuance/read-state.ts";
import { IssuanceScene, SHOP } from "./issuance-scene.ts";

test.serial(
  "issuance: a first order waits for the entry job, and a renewal does not",
  async (t) => {
    const scene = await IssuanceScene.start();
    await scene.route("web", SHOP);
    const state = scene.cluster.store.view((tx) =>
      readState(tx, proxySettings(tx.clusters.all()[0])!),
    );
    const renewal = { ...state.managed.get(SHOP)!, isRequested: true };
    const first = { ...renewal, current: undefined };
    const jobs = (record: typeof renewal, awaitingDns: readonly string[]): number =>
      planJobs({ ...state, managed: new Map([[SHOP, record]]), awaitingDns }, 0).jobs.length;

    t.deepEqual([jobs(first, [SHOP]), jobs(first, []), jobs(renewal, [SHOP])], [0, 1, 1]);
    t.deepEqual([jobs(first, ["*.example.org"]), jobs(first, ["*.pr.example.org"])], [0, 1]);
  },
);

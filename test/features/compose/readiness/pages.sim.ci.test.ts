import test from "ava";
import { isServing } from "../../../../src/manager/orchestrator/task-order.ts";
import { readinessOf } from "../../../../src/model/task/readiness.ts";
import { plain } from "../../../manager/access/shared-cluster.ts";
import { fateByCommand } from "../../../simulator/fate.ts";
import { DATA, Site, web } from "./site.ts";

test.serial("pages: a login, 501, and a 404 after anything but 2xx are answers", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  for (const status of [401, 200, 501, 404, 400]) {
    const { code, text } = await site.up({ web: web(`serve 0 ${status}`) });
    t.is(code, 0, text);
  }
});

test.serial("pages: a new route may answer 404, and the label lists routes below it", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  const { code } = await site.up({
    web: web("serve 0 404", {}, { route: "shop.internal/api" }),
    login: web("serve 0", {}, { route: "shop.internal/api/login" }),
  });

  const task = site.shop.cluster.view((tx) => tx.tasks.ofService(site.service.id)).find(isServing)!;
  t.deepEqual([code, readinessOf(task).probes[0]?.request?.scope?.inner], [0, ["/api/login"]]);
});

test.serial("pages: a container with data that has lost its page never passes", async (t) => {
  await using site = await Site.open({ web: web("serve 0", DATA) });

  t.is((await site.up({ web: web("serve 0 404", DATA) })).code, 1);
  await site.advance(60);

  t.is((await site.up({ web: web("serve 0 404", DATA) })).code, 1);
});

const PORTS = { ports: ["2222:22", "8080:80"] };

/** Deploys `serviceOf("serve 0")` with a container that also listens on port 22. */
async function withSidePort(serviceOf: (command: string) => object): Promise<Site> {
  const site = await Site.open({ web: serviceOf("serve 1") });
  for (const engine of site.engines) {
    engine.fateOf = (task) =>
      task.spec.container?.command[1] === "0"
        ? { server: { port: 80, sidePort: 22, afterMs: 0, status: 200 } }
        : fateByCommand(task);
  }
  await site.up({ web: serviceOf("serve 0") });
  return site;
}

for (const [title, serviceOf] of [
  ["a route", (command: string) => web(command, { ...PORTS, ...DATA })],
  ["another port", (command: string) => plain({ entrypoint: command.split(" "), ...PORTS })],
] as const) {
  test.serial(`side port: one that closes beside ${title} is a warning`, async (t) => {
    await using site = await withSidePort(serviceOf);

    const { code, text } = await site.up({ web: serviceOf("serve 2") });

    t.regex(text, /^WARNING: shop_web: port 22 is published, but was still closed/m);
    t.deepEqual([code, site.running()], [0, ["serve 2"]]);
    t.notRegex((await site.up({ web: serviceOf("serve 3") })).text, /port 22/);
  });
}

test.serial("side port: an open one does not excuse the route", async (t) => {
  await using site = await withSidePort((command) => web(command, PORTS));
  for (const engine of site.engines) {
    const { fateOf } = engine;
    engine.fateOf = (task) =>
      task.spec.container?.command[0] === "ssh"
        ? { server: { port: 22, afterMs: 0, status: 200 } }
        : fateOf(task);
  }

  t.regex((await site.up({ web: web("ssh", PORTS) })).text, /was rolled back.*on port 80/);
});

test.serial("side port: a closed one does not keep a late container's update paused", async (t) => {
  const serviceOf = (command: string): object => web(command, { ...PORTS, ...DATA });
  await using site = await withSidePort(serviceOf);

  await site.up({ web: serviceOf("serve 60000") });
  await site.advance(60);

  t.is((await site.up({ web: serviceOf("serve 60000") })).code, 0);
});

test.serial("messages: a refused page names the key probe, which deploys it", async (t) => {
  await using site = await Site.open({ web: web("serve 0") });

  const { text } = await site.up({ web: web("serve 0 503") });

  t.regex(text, /answers 503[^]*probe: off/);
  t.notRegex(text, /termination/);
  await site.up({ web: web("serve 0 503", {}, { probe: "off" }) });
  t.deepEqual(site.running(), ["serve 0 503"]);
});

test.serial("messages: a slow start pauses once, and is no termination", async (t) => {
  await using site = await Site.open({ web: web("serve 0", DATA) });
  const slow = { web: web("serve 600000", DATA) };

  const [first, second] = [await site.up(slow), await site.up(slow)];

  t.regex(first.text, /^service update paused: its new container did not run within 20 s/m);
  t.regex(second.text, /has not answered yet: its new container did not run/);
  t.notRegex(first.text + second.text, /termination|due to|probe/);
  t.regex(site.service.updateStatus!.message, /^update paused due to failure or early termination/);
});

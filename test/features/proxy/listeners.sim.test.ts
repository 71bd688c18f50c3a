import test from "ava";
import {
  makeContainerStatus,
  makePortConfig,
  type Listener,
} from "../../../src/model/generated/types.ts";
import { portConflicts } from "../../../src/model/node/listeners.ts";
import { proxySettings } from "../../../src/model/proxy/settings.ts";
import { explainRoutes } from "../../../src/model/proxy/status-text.ts";
import { proxyStatus } from "../../../src/features/proxy/manager/rollout/status.ts";
import { RolloutScene } from "./rollout-scene.ts";

const at = (address: string, port: number): Listener => ({
  protocol: "tcp",
  address,
  port,
  program: "nginx",
});

test("listeners: a route is broken only if its tasks are known not to listen", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();
  const container = makeContainerStatus({ containerId: "c" });
  await scene.sim.finish(
    scene.store.update((tx) => {
      for (const task of tx.tasks.ofService("web"))
        tx.update("task", { ...task, status: { ...task.status, container } });
    }),
  );
  const explain = (listeners: Listener[], containerId = "c"): string =>
    scene.store.view((tx) => {
      const observed = [{ nodeName: "h2", containerId, listeners }];
      const status = proxyStatus(
        tx,
        proxySettings(tx.clusters.all()[0])!,
        scene.process.clock.wallMs(),
        observed,
      );
      return explainRoutes(status).join();
    });

  t.regex(explain([]), /Nothing listens on port 80 in web.*service logs web/);
  t.regex(explain([at("0.0.0.0", 3000)]), /It listens on 3000/);
  for (const address of ["127.0.0.1", "::1"])
    t.regex(explain([at(address, 80)]), /only at .*0\.0\.0\.0/);
  t.notRegex(explain([at("::", 80)]), /does not work/);
  t.notRegex(explain([], "other"), /does not work/);
  t.regex(explain([at("::", 443)], ""), /port 443.tcp is in use by nginx on h2/);
});

test("listeners: a host's program conflicts only on the published protocol and addresses", (t) => {
  const conflicts = (listener: Listener, labels = {}): boolean => {
    const ports = [makePortConfig({ publishedPort: listener.port })];
    return (
      portConflicts({ labels, ports }, [{ nodeName: "h2", containerId: "", listeners: [listener] }])
        .length > 0
    );
  };
  const local = { "skein.publish": "127.0.0.1" };

  t.true(conflicts(at("127.0.0.1", 5432)));
  t.true(conflicts(at("0.0.0.0", 80), local));
  t.false(conflicts(at("192.0.2.1", 80), local));
  t.false(conflicts(at("127.0.0.53", 53)));
  t.false(conflicts({ ...at("::", 443), protocol: "udp" }));
});

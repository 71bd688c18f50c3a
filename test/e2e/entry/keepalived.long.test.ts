// Load: alone
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import type { SystemdHost } from "../rig/systemd-host.ts";
import {
  SLOW,
  copyRecipe,
  deploySite,
  rebootAll,
  startHosts,
  startVisitor,
  switchOffInTurn,
  untilPrinted,
} from "./scene.ts";

const rigTest = await rigTests();

rigTest("keepalived: the address leaves a dead host, and no reboot fails a request", async (t) => {
  t.timeout(1_200_000);
  await using scene = await startHosts(["keepalived"]);
  const address = scene.laptop.address.replace(/\d+$/, "200");
  await copyRecipe(scene, "keepalived", "keepalived", { ".env": `ADDRESS=${address}` });
  await deploySite(scene);
  await scene.sh("cd ../dns && skein up");
  const findHolder = async (): Promise<SystemdHost> => {
    await untilPrinted(scene, "skein service ls", /keepalived_vrrp +global +3\/3/);
    let holders: SystemdHost[] = [];
    const isOnOneHost = async (): Promise<boolean> => {
      holders = [];
      for (const system of scene.systems)
        if ((await system.host.exec(["ip", "address"])).includes(address)) holders.push(system);
      return holders.length === 1;
    };
    await until("one host has the address", isOnOneHost, SLOW).catch(async (cause: unknown) => {
      throw new Error(await scene.sh("skein service logs --tail 30 keepalived_vrrp 2>&1"), {
        cause,
      });
    });
    return holders[0]!;
  };
  await findHolder();
  using visitor = await startVisitor(scene, async () => [{ address, ttl: 3600 }]);

  await switchOffInTurn(t, scene, visitor, { limitMs: 20_000, choose: findHolder });
  await findHolder();
  await rebootAll(t, scene, visitor);

  // A killed container cannot remove the address, so its successor must.
  const { outageMs } = await visitor.during(async () => {
    const holder = await findHolder();
    await holder.sh("docker kill $(docker ps --quiet --filter name=keepalived_vrrp)");
    await untilPrinted(scene, "skein service ps --no-trunc keepalived_vrrp", /exit \(137\)/);
    await findHolder();
  });
  t.true(outageMs <= 20_000);
});

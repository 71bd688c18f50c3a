import type { ExecutionContext } from "ava";
import { CREATE, untilSettled } from "../reboot/scene.ts";
import { underLoad } from "../reboot/under-load.ts";
import { releasedPackages } from "../release/builds.ts";
import { IMAGE } from "../rig/engine-image.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { WEB_SERVER } from "../takeover/web-service.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES, deployShop, rebootUnderLoad } from "./shop.ts";

const rigTest = await rigTests();

const LIST_TASKS = "skein service ps --format '{{.ID}} {{.DesiredState}}' web client db";

rigTest(
  "upgrade: from the package of 25dc23c with autolock, no task restarts and no request fails, nor in the reboots after it",
  async (t) => {
    t.timeout(1_200_000);
    const released = await releasedPackages("25dc23c");
    await using scene = await HostsScene.up({ count: 3, isFresh: true });
    const { systems } = scene;
    await scene.sh(`skein node add --from ${released} root@h1 root@h2 root@h3
    skein node update --label-rm skein.ssh h3
    skein swarm update --autolock
    skein network create -d overlay net
    ${CREATE} --name web --network net --replicas 3 --publish 8080:80 ${WEB_SERVER}
    ${CREATE} --name db --mount src=data,dst=/data ${WEB_SERVER}
    ${CREATE} --name client --network net --mode global --no-resolve-image ${IMAGE} sleep 86400`);
    await untilSettled(systems[0]!);
    const listTasks = (): Promise<string[]> =>
      Promise.all([
        scene.sh(LIST_TASKS),
        ...systems.map((system) =>
          system.sh(
            "docker inspect -f '{{.Id}} {{.State.StartedAt}}' $(docker ps -qf label=com.docker.swarm.task)",
          ),
        ),
      ]);
    const before = await listTasks();
    t.regex((await scene.attempt("skein upgrade")).stderr, /add --yes/);

    await underLoad(t, systems, async () => {
      const stopped = await scene.attempt("skein upgrade --yes --after false");
      t.log(stopped.stdout);
      t.regex(stopped.stderr, /--after ended with status 1\nStopped at host h2/);
      const output = await scene.sh("skein upgrade --yes");
      t.log(output);
      t.regex(output, /h2: already runs[^]*3 nodes are up to date/);
    });

    t.deepEqual(await listTasks(), before);
    t.regex((await scene.attempt(`skein upgrade --from ${released} h1`)).stderr, /h1: .* is older/);

    await scene.sh("skein service rm web db client; skein swarm update --encrypt --patience 1s");
    await deployShop(scene);
    t.notRegex(await rebootUnderLoad(t, scene, 3000), /quorum|WARNING/);
    await checkLateHost(t, scene);
  },
);

/** Moves the context, and continues the reboot of a paused node that has missed the timeout. */
async function checkLateHost(t: ExecutionContext, scene: HostsScene): Promise<void> {
  t.regex(
    await scene.sh("skein node add --new skein root@h2; skein version -f {{.Client.Host}}"),
    /instead of ssh:..root@h1[^]*root@h2(\/run\/skein\/skein\.sock)?$/,
  );
  const third = scene.systems[2]!;
  await scene.sh("skein node update --availability pause h3");
  const lost = await scene.attempt("skein node reboot --yes --timeout 20s h3");
  t.log(lost.stdout, lost.stderr);
  t.regex(lost.stderr, /h3 stays held[^]*Stopped at host h3/);
  t.regex(
    (await scene.attempt("skein node reboot --yes h2")).stderr,
    /h3: its reboot is unfinished/,
  );
  t.regex(
    (await scene.attempt("skein upgrade --plan")).stderr,
    /h3 is down. Wait for the reboot.*"skein node update --availability active \w+"/,
  );
  await scene.booting(() => until("h3 boots", () => !third.isOff));
  t.log(await scene.sh("skein node reboot h3"));
  t.is(await scene.sh(LIST_NODES), "h1 Ready Active\nh2 Ready Active\nh3 Ready Pause");
}

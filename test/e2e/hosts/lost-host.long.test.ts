import { RESET_NETWORK } from "../reboot/scene.ts";
import { rigTests } from "../rig/guard.ts";
import { until } from "../rig/shell.ts";
import { HostsScene } from "./scene.ts";
import { LIST_NODES } from "./shop.ts";
import { IMAGE } from "../rig/engine-image.ts";

const rigTest = await rigTests();

const PROJECT = `services:
  idle: { image: "${IMAGE}", pull_policy: never, restart: always, init: true, command: [sleep, "86400"] }`;

rigTest("context: commands continue on another manager when its host loses power", async (t) => {
  t.timeout(900_000);
  await using scene = await HostsScene.up({ count: 3 });
  const { host } = scene.systems[0]!;
  const prints = (script: string, pattern: RegExp): Promise<void> =>
    until(
      `${script} prints ${pattern}`,
      async () => pattern.test((await scene.attempt(script)).stdout),
      {
        withinMs: 120_000,
        everyMs: 1000,
      },
    );
  await scene.sh(`skein node add root@h1 root@h2 root@h3
    echo '${PROJECT}' > compose.yaml
    ${LIST_NODES} --watch > watch.log 2>&1 &
    skein board --no-open > board.url 2> board.log &`);
  await prints("cat watch.log board.url", /h1 Ready[^]*http:/);

  await scene.rig.network.cut(host.name);
  await host.crash();
  await host.exec(["sh", "-ec", RESET_NETWORK]);

  await prints("cat watch.log", /Lost ssh:..root@h1.*Continuing with ssh:..root@h[23][^]*h1 Down/);
  await prints(`curl -fsS -m 20 "$(sed 's|?|/api/overview?|' board.url)"`, /"headline"/);
  const top = await scene.attempt("skein top");
  t.log(top.stderr);
  t.regex(top.stdout, /h1 +manager +down/);
  await scene.sh("skein up");

  // The managers' keys are unknown, and the user's configuration would accept any key.
  const unknown = await scene.attempt(`cd; cp known known.all; cp config config.strict
    sed -i 's/^[*]/${host.address}/' known; sed -i '1i StrictHostKeyChecking no' config
    skein node ls || true; mv known.all known; mv config.strict config`);
  t.regex(unknown.stderr, /Host key verification failed[^]*skein -H ssh:..root@h[23]/);
  t.is(unknown.stdout, "");

  t.like(await scene.attempt("skein service ls -q"), { code: 0, stderr: "" });
  t.regex(await scene.sh("docker info -f {{.Name}}"), /^h[23]$/);
});

import { rigTests } from "../rig/guard.ts";
import { HostsScene } from "./scene.ts";

const rigTest = await rigTests();

rigTest(
  "swarm recover: of two survivors, the one with the newer state leads three managers",
  async (t) => {
    await using scene = await HostsScene.up({ count: 5 });
    const { network } = scene.rig;
    const onSecond = "skein -H ssh://root@h2";
    await scene.sh("skein node add root@h1 root@h2 root@h3 root@h4 root@h5; skein node promote h4");
    await scene.untilPrinted("skein node ls", /h4 .*Reachable/);
    await network.partition([["h1"], ["h2", "h3", "h4", "h5"]]);
    await scene.untilPrinted(`${onSecond} node ls`, /h1 .*Unreachable/);
    await scene.sh(`echo text | ${onSecond} config create newest -`);
    t.regex(
      (await scene.attempt("skein swarm recover --yes root@h1")).stderr,
      /h[2-5] sees a leader/,
    );
    for (const name of ["h3", "h4"]) await network.cut(name);
    await scene.untilPrinted(`${onSecond} node ls 2>&1`, /swarm recover/);
    await network.partition([]);
    const checks = await scene.attempt("skein doctor --quiet");
    t.log(checks.stdout, checks.stderr);
    t.regex(checks.stdout, /^h3 +login +failed/m);

    const output = await scene.sh("echo y | script -qec 'skein swarm recover' /dev/null");
    t.log(output);

    t.regex(output, /h2 has the newest state[^]*Its managers: h1, h2, h5/);
    t.is(await scene.sh("skein config ls --format '{{.Name}}' 2>&1"), "newest");
  },
);

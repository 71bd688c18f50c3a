import test from "ava";
import {
  buildxNeeds,
  buildxProblem,
} from "../../../../../src/features/compose/core/project/buildx-support.ts";

test("buildxProblem: names the key that this buildx would reject or drop", (t) => {
  const host = buildxNeeds("web", { network: "host" });
  const hosts = buildxNeeds("web", { extra_hosts: [["db", "192.0.2.1"]] });
  const output = (version: string): string => `github.com/docker/buildx ${version} abc\n`;

  t.regex(
    buildxProblem(host, output("0.13.1+ds1")) ?? "",
    /^services\.web\.build\.network: needs buildx 0\.17 or newer, and this machine has 0\.13/,
  );
  t.regex(buildxProblem(hosts, output("v0.9.1")) ?? "", /extra_hosts: needs buildx 0\.25/);
  t.is(buildxProblem(host, output("v0.17.0-desktop.1")), undefined);
  for (const version of ["v0.34.1", "v1.0.0", "v0.0.0+unknown", ""])
    t.is(buildxProblem(hosts, output(version)), undefined);
  t.deepEqual(buildxNeeds("web", { privileged: false }), []);
});

import test from "ava";
import { VOLUME_HOMES } from "../../../../../src/manager/volumes/volume-records.ts";
import {
  makeEngineDescription,
  makeNodeDescription,
  makeVolumeHome,
} from "../../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { featureLabels } from "../../../../../src/model/node/features.ts";
import { StandInEngine } from "../../../../api/support/stand-in-engine.ts";
import { featuresOf } from "../../../../simulator/releases.ts";
import { SwarmFixture } from "../swarm-fixture.ts";

const VOLUMES =
  "{aa: {}, bb: {}, cc: {}, same: {name: zz_aa}, nfs: {driver_opts: {type: nfs, device: ':/x'}}}";
const PART = "{type: volume, source: aa, target: /data, volume: {subpath: db}}";

/** Without a pattern, `up` must say nothing about data. */
const CASES: readonly [title: string, before: string, after: string, expected?: RegExp][] = [
  ["another key for the same volume", "aa:/data", "same:/data/"],
  ["the same volume at another path", "aa:/data", "aa:/var/data"],
  ["a second mount", "/data", "/data, bb:/more"],
  ["a source that was never created", "cc:/data", "bb:/data"],
  ["a removed socket", "/run/a.sock:/a.sock", ""],
  [
    "a new source under older managers",
    "/data",
    "cc:/data",
    /from volume zz_web\.data\.1 to volume zz_cc\.\n.*all managers need skeind 0\.5\.0/,
  ],
  ["a removed mount", "aa:/data", "", /\/data of web is no longer kept in volume zz_aa/],
  ["a change to NFS", "aa:/data", "nfs:/data", /volume zz_nfs has no home/],
  ["a change to a subpath", "aa:/data", PART, /zz_aa\/db is only a part/],
  [
    "a merge of two volumes",
    "aa:/a, bb:/b",
    "cc:/a, cc:/b",
    /several sources would share one target/,
  ],
];

for (const [title, before, after, expected] of CASES) {
  test(`up: ${expected ? "warns" : "does not warn"} of ${title}`, async (t) => {
    await using engine = await StandInEngine.open("1.45");
    await using swarm = await SwarmFixture.open(engine.socket);
    engine.handler = ({ url = "" }, response) => {
      const isList = /\/(containers\/json|networks)(\?|$)/.test(url);
      response.writeHead(isList ? 200 : 404, { "Content-Type": "application/json" });
      response.end(JSON.stringify(isList ? [] : { message: "not found" }));
    };
    await swarm.scene.node.write((tx) => {
      const node = tx.nodes.all()[0]!;
      const labels = { [LABELS.version.key]: "0.4.0", ...featureLabels(featuresOf("0.4.0")) };
      const description = makeNodeDescription({ engine: makeEngineDescription({ labels }) });
      tx.update("node", { ...node, description });
      for (const name of ["zz_aa", "zz_bb", "zz_web.data.1"])
        VOLUME_HOMES.put(tx, name, makeVolumeHome({ name, nodeId: node.id, isCreated: true }));
    });
    // The fixture runs no tasks, so the wait for one is interrupted.
    const up = (mounts: string, ...flags: readonly string[]) => {
      const text = `services: {web: {image: rig.invalid/a, volumes: [${mounts}]}}\nvolumes: ${VOLUMES}`;
      return swarm.run(["up", ...flags], {
        files: { "/zz/compose.yaml": text },
        folder: "/zz",
        interruptAfterMs: 1000,
      });
    };
    t.regex((await up(before)).stdout, /web +creating/);

    for (const flags of [["--plan"], []]) {
      const { stderr } = await up(after, ...flags);
      if (expected) t.regex(stderr, expected);
      t.is(stderr.includes("the data stays behind"), !!expected, stderr);
      t.notRegex(stderr, /Nothing was changed/);
    }
  });
}

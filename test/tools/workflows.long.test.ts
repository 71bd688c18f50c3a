import { spawnSync } from "node:child_process";
import { condaProgram } from "../e2e/rig/conda.ts";
import { filesUnder } from "../support/project-files.ts";
import { testNeeding } from "../support/requirements.ts";

testNeeding("micromamba")("workflows: actionlint finds nothing", async (t) => {
  const files = ["deploy/github/deploy.yml", ...filesUnder(".github/workflows")];

  const { status, stdout } = spawnSync((await condaProgram("actionlint"))!, files);

  t.deepEqual([status, String(stdout)], [0, ""]);
});

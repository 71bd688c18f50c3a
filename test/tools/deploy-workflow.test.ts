import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { temporaryFolder } from "../node/state-backup/support.ts";
import { testNeeding } from "../support/requirements.ts";
import { SHELL, readWorkflow } from "../support/workflow.ts";

for (const [job, secret] of [
  ["production", "PASSWORD"],
  ["preview", "PREVIEW_PASSWORD"],
] as const) {
  testNeeding("bash")(
    `workflow: ${job} writes the README's secret from ${secret}, but never an empty one`,
    (t) => {
      const [, project = ""] =
        /^```yaml\n([^]*?)^```/m.exec(readFileSync("README.md", "utf8")) ?? [];
      const { secrets } = parse(project) as { secrets: { password: { file: string } } };
      const { env, jobs } = readWorkflow();
      const step = jobs[job]?.steps.find(({ name }) => name === "Write the secret's file");
      const write = (PASSWORD: string): string | undefined => {
        const cwd = join(temporaryFolder(t), "shop");
        mkdirSync(cwd);
        const [bash, ...flags] = SHELL;
        const options = { cwd, env: { PATH: process.env["PATH"], ...env, PASSWORD } };
        t.is(String(execFileSync(bash, [...flags, step?.run ?? "false"], options)), "");
        const path = join(cwd, secrets.password.file);
        return existsSync(path) ? readFileSync(path, "utf8") : undefined;
      };

      t.deepEqual(step?.env, { PASSWORD: `\${{ secrets.${secret} }}` });
      t.deepEqual(["a1", "a1\n", "-n $x %s", ""].map(write), [
        "a1\n",
        "a1\n",
        "-n $x %s\n",
        undefined,
      ]);
    },
  );
}

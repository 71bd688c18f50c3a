// States are values. This finds code that searches a message instead.
import { readFileSync } from "node:fs";
import test from "ava";
import ts from "typescript";
import { projectFiles } from "./support/project-files.ts";

/** The readers of stored statuses and of errors that come without a value. */
const READERS = ["base/errors.ts", "model/status/stored-texts.ts"];

/** These read the output of an engine, a registry, a CA, a library or a system program. */
const FOREIGN_TEXTS = [
  "api/http/request-body.ts",
  "api/networks/create-checks.ts",
  "features/backups/core/full-storage.ts",
  "features/backups/node/restic/restic-errors.ts",
  "cli/client/credential-helper.ts",
  "commands/command-tree.ts",
  "features/compose/cli/files/read-yaml.ts",
  "features/compose/cli/files/yaml-hints.ts",
  "cron/timetable.ts",
  "features/hosts/cli/cluster-context.ts",
  "features/images/cli/image-digest.ts",
  "node/checks/run-checks.ts",
  "node/config/configuration.ts",
  "features/proxy/core/certificates/failures.ts",
  "features/proxy/core/certificates/remedies.ts",
  "features/proxy/manager/issuance/acme-order.ts",
  "rpc/client/failures.ts",
  "system/real/storage.ts",
  "node/takeover/engine-swarm.ts",
  "node/takeover/swarm-link.ts",
  "worker/diagnosis/diagnose.ts",
  "worker/engine/volumes/archives.ts",
  "worker/engine/volumes/mount-counts.ts",
  "worker/engine/volumes/omissions.ts",
  "worker/engine/volume-copies/move-passes.ts",
  "worker/engine/volume-copies/pause.ts",
  "worker/engine/volumes/volume-mounts.ts",
  "features/standby/node/btrfs/programs.ts",
  "features/standby/node/btrfs/scrub.ts",
  "worker/engine/create/container-starts.ts",
  "worker/engine/create/image-pulls.ts",
  "worker/engine/docker/docker-http.ts",
  "worker/network/kernel/host-rules.ts",
  "worker/network/kernel/host-support.ts",
  "worker/network/kernel/host-wireguard.ts",
  "worker/network/kernel/namespaces.ts",
  "worker/network/links/host-links.ts",
  "worker/network/links/host-policy.ts",
  "worker/task/task-status.ts",
  "worker/watchdog/run-pause.ts",
];

/** These only adapt a sentence for display. A miss changes nothing but the wording. */
const DISPLAY_ONLY = [
  "board/details/lanes.tsx",
  "commands/advice/next-command.ts",
  "commands/objects/network-check.ts",
  "commands/operations/events.ts",
  "features/compose/cli/rollout/await-trial.ts",
  "features/compose/cli/stack/service-change.ts",
  "features/compose/cli/stack/validate-stack.ts",
  "manager/orchestrator/explain/explain.ts",
  "manager/orchestrator/schedules/runs.ts",
  "model/labels/schema/checks.ts",
];

/** These match a fixed notation: a gRPC path, the prefix of a gRPC error, or a command line. */
const NOTATIONS = [
  "api/api-error.ts",
  "cli/client/client.ts",
  "features/proxy/cli/proxy-enable.ts",
];

const SEARCH = /^(startsWith|endsWith|includes|indexOf|search|match|matchAll|replace|test|exec)$/;
const MESSAGE =
  /\b(message|err|error|reason|cause|explanation|detail|problem|warning)$|^(messageOf|causeOf|\w+Because)\(/i;
const STATUS_TEXT = /\b(message|err)$/i;
const WORDS = /\b[A-Za-z][a-z]+ [a-z]{2}/;

function isFixed(node: ts.Node): boolean {
  if (ts.isStringLiteralLike(node)) return node.text !== "";
  return ts.isTemplateExpression(node) || /^[A-Z_]+$/.test(node.getText());
}

function readsSentence(node: ts.Node): boolean {
  if (ts.isRegularExpressionLiteral(node)) return WORDS.test(node.text);
  if (ts.isSwitchStatement(node)) return STATUS_TEXT.test(node.expression.getText());
  if (ts.isBinaryExpression(node)) {
    if (!/^[!=]==$/.test(node.operatorToken.getText()) || ts.isTypeOfExpression(node.left))
      return false;
    return STATUS_TEXT.test(node.left.getText()) && isFixed(node.right);
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;
  const { expression: receiver, name } = node.expression;
  const [argument] = node.arguments;
  if (!argument || !SEARCH.test(name.text)) return false;
  if (ts.isStringLiteralLike(argument) && WORDS.test(argument.text)) return true;
  // Replacing spaces or punctuation does not depend on the wording.
  if (name.text === "replace" && !/[a-z]{3}/i.test(argument.getText())) return false;
  const subject = ["test", "exec"].includes(name.text) ? argument : receiver;
  return MESSAGE.test(subject.getText().replace(/ \?\? ""\)?$/, ""));
}

function parsesSentences(code: string, path = "sample.ts"): boolean {
  const visit = (node: ts.Node): boolean =>
    readsSentence(node) || node.forEachChild(visit) === true;
  return visit(ts.createSourceFile(path, code, ts.ScriptTarget.Latest, true));
}

test("sentences: only the listed modules search a message", (t) => {
  const found = projectFiles()
    .filter((path) => /^src\/.*\.tsx?$/.test(path) && !path.includes("/generated/"))
    .filter((path) => parsesSentences(readFileSync(path, "utf8"), path))
    .map((path) => path.slice("src/".length));
  const listed = [...READERS, ...FOREIGN_TEXTS, ...DISPLAY_ONLY, ...NOTATIONS];

  t.deepEqual(
    found.filter((path) => !listed.includes(path)),
    [],
    'use a value: see "Status reasons" in docs/internals/mixed-releases.md',
  );
  t.deepEqual(
    listed.filter((path) => !found.includes(path)),
    [],
    "remove these from the lists",
  );
});

test("sentences: the search finds each usual way to parse a message", (t) => {
  for (const code of [
    'error.startsWith("volume ")',
    "next.status.err.startsWith(LEASE_WAIT)",
    '(task.Status.Err ?? "").includes(text)',
    '/^task \\S+ ended/.test(createdBecause(task) ?? "")',
    "status.message === AWAITING_ADOPTION",
    'planned.replace("rolled back", "paused")',
    "const WAITING = /no suitable node/",
    "switch (status.message) {}",
  ])
    t.true(parsesSentences(code), code);
  for (const code of ['status.err === ""', "status.err === before.err", 'path.startsWith("/")'])
    t.false(parsesSentences(code), code);
});

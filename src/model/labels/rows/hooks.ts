import { HOOKS } from "../schema/hook-types.ts";
import { internalLabel, label, type Setting } from "../schema/label.ts";

function hookRow(key: string, title: string, composeKey: string) {
  const setting: Setting = {
    title,
    onInvalid: "reject",
    replacesTasks: true,
    support: { feature: "hooks" },
    setBy: { composeKey },
  };
  return { key, scopes: ["container"], type: HOOKS, setting } as const;
}

/** The rows of `LABELS` for commands that run in a task's container. */
export const HOOK_LABELS = {
  postStart: label({
    ...hookRow("skein.post-start", "After the start", "post_start"),
    description: "Commands that run in each container after it starts",
  }),
  preStop: label({
    ...hookRow("skein.pre-stop", "Before the stop", "pre_stop"),
    description: "Commands that run in each container before its stop signal",
  }),
  hookSupport: internalLabel(
    "io.skein.hooks",
    "engine",
    "`true` if the node runs `post_start` and `pre_stop` hooks",
  ),
};

import { err, ok } from "../../../base/result.ts";
import { listOf } from "../schema/container-types.ts";
import { internalLabel, label } from "../schema/label.ts";
import { TEXT } from "../schema/value-types.ts";

const SHARE_KINDS = [
  ...(["network", "secret", "config", "volume", "image"] as const),
  ...(["route", "port", "alias", "label"] as const),
];

export type ShareKind = (typeof SHARE_KINDS)[number];

export interface Share {
  readonly kind: ShareKind;
  /** A name, with at most one `*` for any text. */
  readonly pattern: string;
}

export const SHARES = listOf<Share>("shares", ",", {
  parse: (text) => {
    const kind = SHARE_KINDS.find((each) => text.startsWith(`${each}:`));
    const pattern = text.slice(text.indexOf(":") + 1);
    if (kind && /^\S+$/.test(pattern) && pattern.split("*").length <= 2)
      return ok({ kind, pattern });
    return err(
      `write KIND:NAME with at most one *, where KIND is one of ${SHARE_KINDS.join(", ")}`,
    );
  },
  format: ({ kind, pattern }) => `${kind}:${pattern}`,
});

/** The rows of `LABELS` for the role deployer. */
export const ACCESS_LABELS = {
  share: label({
    key: "skein.share.",
    suffix: { name: "STACK", pattern: /./ },
    scopes: ["cluster"],
    type: SHARES,
    description: "Objects outside a stack that its deployers may use, each as `KIND:NAME`",
    setting: { title: "Shares", onInvalid: "reject", replacesTasks: false, support: "managers" },
  }),
  confined: internalLabel(
    "skein.confined",
    "service",
    "Present if a deployer wrote the spec; lists its volumes that an admin has shared",
  ),
  preview: internalLabel(
    "skein.preview",
    "service",
    "Present in a preview; has the domain of the token that wrote the spec",
  ),
  // Older leaders let a deployer change a service with a label of this prefix.
  deployersImage: internalLabel(
    "app.skein-compose.deployers-image",
    "service",
    "Present if an admin's deployment kept an image digest that a deployer may have chosen",
  ),
  writer: label({
    key: "skein.writer",
    scopes: ["secret", "config"],
    type: TEXT,
    description: "The deployer that created it, until an admin deploys the same data",
  }),
  deployerSupport: internalLabel(
    "io.skein.access.deployers",
    "engine",
    "`true` if the node confines the tasks of deployers and, as a manager, checks their changes",
  ),
};

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { Problem } from "../../model/board/messages.ts";
import type { ViewProps } from "../data/scene.ts";
import { ActionButton } from "./action-button.tsx";

export function Problems({ scene, problems }: ViewProps & { problems: readonly Problem[] }): VNode {
  return (
    <>
      {problems.map((problem) => (
        <Item key={problem.key} scene={scene} problem={problem} />
      ))}
    </>
  );
}

function Item({ scene, problem }: ViewProps & { problem: Problem }): VNode {
  const {
    key,
    tone,
    title,
    detail,
    output = [],
    advice,
    command,
    action,
    serviceId,
    nodeIds: [nodeId] = [],
  } = problem;
  const href = serviceId ? `#/services/${serviceId}` : nodeId && `#/nodes/${nodeId}`;
  const enter = (): void => scene.setHighlight(href && key);
  const leave = (): void => scene.setHighlight(undefined);
  return (
    <article class={`problem tone-${tone}`} onPointerEnter={enter} onPointerLeave={leave}>
      <h2>
        {href ? (
          <a href={href} onFocus={enter} onBlur={leave}>
            {title}
          </a>
        ) : (
          title
        )}
      </h2>
      <p>
        {withUnbrokenUnits(detail)}
        {output.length > 0 && " Its last output:"}
      </p>
      {output.length > 0 && <pre>{output.join("\n")}</pre>}
      {scene.isLive && advice && <p>{withUnbrokenUnits(advice)}</p>}
      {scene.isLive && command && <Command text={command} />}
      {action && <ActionButton scene={scene} action={action} label="Run" />}
    </article>
  );
}

function withUnbrokenUnits(text: string): string {
  return text.replace(/(\d) (?=([KMGT]iB|s|min|h|waits?)\b)/g, "$1\u00A0");
}

export function Command({ text }: { text: string }): VNode {
  const [label, setLabel] = useState("Copy");
  const copy = (): void => {
    navigator.clipboard.writeText(text).then(
      () => setLabel("Copied"),
      () => setLabel("Failed"),
    );
    setTimeout(() => setLabel("Copy"), 2000);
  };
  return (
    <div class="command">
      <code>
        {text.split(/( )/).map((word) => (word.startsWith("--") ? <span>{word}</span> : word))}
      </code>
      <button onClick={copy}>{label}</button>
    </div>
  );
}

import type { VNode } from "preact";
import { useState } from "preact/hooks";
import type { BoardState } from "../../model/board/state.ts";
import { taskLabel } from "../../model/board/text.ts";
import { nodeName } from "../data/scene.ts";

const MAX_MATCHES = 8;

interface Match {
  readonly name: string;
  readonly kind: string;
  readonly href: string;
}

export function Find({ state }: { state: BoardState }): VNode {
  const [query, setQuery] = useState("");
  const matches = query === "" ? [] : search(state, query.trim().toLowerCase());
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === "Enter" && matches[0]) location.hash = matches[0].href;
    else if (key !== "Escape") return;
    setQuery("");
    document.getElementById("find")?.blur();
  };
  return (
    <div class="find" role="search">
      <input
        id="find"
        aria-label="Find"
        placeholder="Find a service, node or task"
        autocomplete="off"
        value={query}
        onInput={(event) => setQuery(event.currentTarget.value)}
        onKeyDown={onKeyDown}
      />
      <kbd>/</kbd>
      {query !== "" && (
        <div class="matches">
          {matches.map(({ name, kind, href }) => (
            <a href={href} onClick={() => setQuery("")}>
              {name} <small>{kind}</small>
            </a>
          ))}
          {matches.length === 0 && <p>No match</p>}
        </div>
      )}
    </div>
  );
}

function search(state: BoardState, query: string): readonly Match[] {
  const matches: Match[] = [];
  const consider = (id: string, name: string, kind: string, href: string): void => {
    if (name.toLowerCase().includes(query) || (query.length > 3 && id.startsWith(query)))
      matches.push({ name, kind, href });
  };
  for (const { id, name } of state.services.values())
    consider(id, name, "service", `#/services/${id}`);
  for (const { id, name } of state.nodes.values()) consider(id, name, "node", `#/nodes/${id}`);
  for (const task of state.tasks.values()) {
    const { id, nodeId, serviceId } = task;
    if (nodeId === "") consider(id, taskLabel(task), "waiting", `#/services/${serviceId}`);
    else consider(id, taskLabel(task), `on ${nodeName(state, nodeId)}`, `#/nodes/${nodeId}`);
  }
  return matches.sort((left, right) => left.name.length - right.name.length).slice(0, MAX_MATCHES);
}

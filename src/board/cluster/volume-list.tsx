import type { VNode } from "preact";
import type { BoardVolume, BoardVolumes } from "../../model/board/details.ts";
import { bytesText, counted } from "../../model/board/text.ts";
import { usePolled } from "../data/hooks.ts";
import type { ViewProps } from "../data/scene.ts";
import { Table, type Row } from "./table.tsx";

const POLL_MS = 3000;
const COLUMNS = ["Volume", "Used by", "Size", "Home", "Standby", "History", "Last backup"];

export function VolumeList({ scene }: ViewProps): VNode {
  const { value, error } = usePolled<BoardVolumes>("volumes", POLL_MS);
  const ids = new Map([...scene.state.services.values()].map(({ name, id }) => [name, id]));
  const { volumes, omitted = 0, backups } = value ?? {};
  return (
    <div class="volumes">
      {error !== undefined && <p class="warning">{error}</p>}
      <p class="note">{backups}</p>
      {volumes?.length === 0 && <p class="note">No service mounts a named volume.</p>}
      {volumes && volumes.length > 0 && (
        <Table columns={COLUMNS} rows={volumes.map((each) => rowOf(each, ids))} />
      )}
      {omitted > 0 && <p class="note">This list omits {counted(omitted, "volume")}.</p>}
    </div>
  );
}

function rowOf(volume: BoardVolume, serviceIds: ReadonlyMap<string, string>): Row {
  const { name, path, services, bytes, warnings } = volume;
  const cell = (field: BoardVolume["warnings"][number]): VNode => (
    <span class={warnings.includes(field) ? "warning" : ""}>{volume[field]}</span>
  );
  return {
    key: name,
    cells: [
      <>
        {name} {path !== "" && <small>{path}</small>}
      </>,
      services.length === 0
        ? "no service"
        : services.map((each) => <a href={`#/services/${serviceIds.get(each) ?? ""}`}>{each}</a>),
      bytes === undefined ? "unknown" : bytesText(bytes),
      cell("home"),
      cell("standby"),
      cell("history"),
      cell("backup"),
    ],
  };
}

// Collects a server's notices up to a limit. Warnings have room of their own, so no flood of notices hides one.

import type { SqlNotices } from "../../core/sql/notices.ts";
import { counted } from "../../core/text/plural.ts";
import type { Notice } from "./port.ts";

/** In characters. A notice is kept whole or not at all, since redaction would miss a secret that is cut. */
const roomOfEachKind = 20_000;

/** Source: PostgreSQL's manual, “PostgreSQL Error Codes”. */
const meaningsByState: ReadonlyMap<string, string> = new Map([
  ["01006", "a privilege was not revoked"],
  ["01007", "a privilege was not granted"],
]);

export interface NoticeCollector {
  /** For `QueryOptions`. */
  readonly onNotice: (notice: Notice) => void;
  /** Adds a line of the caller's in its place among the notices, such as a statement's count. */
  addLine(line: string): void;
  read(): SqlNotices;
}

export function collectNotices(): NoticeCollector {
  const lines: string[] = [];
  const meanings = new Set<string>();
  const room = { warning: roomOfEachKind, notice: roomOfEachKind };
  let warnings = 0;
  let dropped = 0;
  let hasWithheldWarning = false;
  return {
    onNotice(notice) {
      const kind = notice.severity === "WARNING" ? "warning" : "notice";
      if (kind === "warning") {
        warnings += 1;
        if (notice.isWithheld) hasWithheldWarning = true;
        const meaning = meaningsByState.get(notice.sqlState);
        if (meaning !== undefined) meanings.add(meaning);
      }
      const text = formatNotice(notice);
      room[kind] -= text.length;
      if (room[kind] >= 0) lines.push(text);
      else dropped += 1;
    },
    addLine: (line) => void lines.push(line),
    read() {
      const more = dropped === 0 ? [] : [`Left out: ${counted(dropped, "more message")}.`];
      const notices = { lines: [...lines, ...more], warnings, meanings: [...meanings] };
      return hasWithheldWarning ? { ...notices, hasWithheldWarning } : notices;
    },
  };
}

function formatNotice({ severity, message, detail, hint }: Notice): string {
  return [`${severity}: ${message}`, detail && `DETAIL: ${detail}`, hint && `HINT: ${hint}`].filter(Boolean).join("\n");
}

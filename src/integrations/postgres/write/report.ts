// Keeps what the server answers to each statement of a write, in order with its notices.

import type { WriteReport } from "../../../core/sql/database-writes.ts";
import { collectNotices, type NoticeCollector } from "../notices.ts";

export interface Reporter extends Pick<NoticeCollector, "onNotice"> {
  addStatement(line: number, tag: string): void;
  read(): WriteReport;
}

export function startReport(text: string): Reporter {
  const notices = collectNotices();
  const statements: WriteReport["statements"][number][] = [];
  return {
    onNotice: notices.onNotice,
    addStatement(line, tag) {
      statements.push({ line, tag });
      notices.addLine(text.includes("\n") ? `Line ${line}: ${tag}` : tag);
    },
    read: () => ({ statements: [...statements], notices: notices.read() }),
  };
}

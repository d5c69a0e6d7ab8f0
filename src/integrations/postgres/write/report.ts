// Keeps what the server answers to each statement of a write, in order with its notices.

import type { WriteReport } from "../../../core/sql/database-writes.ts";
import { collectNotices, type NoticeCollector } from "../notices.ts";

export interface Reporter extends Pick<NoticeCollector, "onNotice"> {
  addStatement(line: number, tag: string): void;
  setSchema(schema: WriteReport["schema"]): void;
  read(): WriteReport;
}

export function startReport(text: string): Reporter {
  const notices = collectNotices();
  const statements: WriteReport["statements"][number][] = [];
  let schema: WriteReport["schema"];
  return {
    onNotice: notices.onNotice,
    addStatement(line, tag) {
      statements.push({ line, tag });
      notices.addLine(text.includes("\n") ? `Line ${line}: ${tag}` : tag);
    },
    setSchema(report) {
      schema = report;
    },
    read: () => ({ statements: [...statements], notices: notices.read(), ...(schema && { schema }) }),
  };
}

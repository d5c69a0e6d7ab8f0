// Removes Great Expectations results from logs, because they can contain rows of the validated table.
import { withoutColours } from "../text/without-colours.ts";

/**
 * One of these keys follows every list of rows, so a truncated log still has one. Matches JSON, escaped JSON and
 * Python's output.
 */
const validationResultPattern =
  /["'](?:(?:partial_)?unexpected_(?:list|counts|rows|index_list)|expectation_(?:config|type)|exception_info|evaluated_(?:expectations|validations)|great_expectations_version)\\*["']: ?|^\s+["']result_url["']:/;
/** A line of a pretty-printed document. */
const documentLinePattern = /^\s+(?:["'{}[\]\d-]|true|false|null|NaN|Infinity)|^[{}[\]],?\s*$/;

export const omissionNote = "(A validation result is left out: it may hold rows. To see its score: /ops quality)";

export const isValidationResultLine = (line: string): boolean => validationResultPattern.test(withoutColours(line));
/** Only the log's other lines show whether the document is a validation result. */
export const isJsonDocumentLine = (line: string): boolean => documentLinePattern.test(withoutColours(line));

export function withoutRows(log: string): string {
  if (!/unexpected_|expectation|exception_info|result_url/.test(log)) return log;
  const lines = log.split("\n");
  const plain = lines.map(withoutColours);
  if (!plain.some((line) => validationResultPattern.test(line))) return log;
  const isHidden = plain.map((line) => validationResultPattern.test(line) || documentLinePattern.test(line));
  return lines.flatMap((line, at) => (!isHidden[at] ? [line] : isHidden[at - 1] ? [] : [omissionNote])).join("\n");
}

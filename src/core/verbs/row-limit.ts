// Says how many rows a listing gives: few for a person to read, and many for a pipe to search.
import type { CommandContext } from "./context.ts";

export const maxFilteredRows = 5_000;

export const rowLimit = ({ isFiltered }: Pick<CommandContext, "isFiltered">, usual: number): number =>
  isFiltered ? maxFilteredRows : usual;

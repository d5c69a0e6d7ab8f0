// The types of parse trees that other folders read. Only this folder calls the parser's library.

export type {
  AlterEnumStmt,
  AlterTableCmd,
  AlterTableStmt,
  ColumnDef,
  DropStmt,
  InsertStmt,
  Node,
  RangeVar,
  RenameStmt,
  ResTarget,
  TypeName,
} from "libpg-query";

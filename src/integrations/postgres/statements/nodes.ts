// The types of parse trees that the preview of DDL reads. Only this folder calls the parser's library.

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

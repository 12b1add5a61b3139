// Lets ScriptDom judge statements, with the grammars of SQL Server 2012 and 2019. See sqlfront.Parser.
using System;
using System.IO;
using Microsoft.SqlServer.TransactSql.ScriptDom;

var n = 0;
foreach (var statement in File.ReadAllText(args[0]).Split('\0')[..^1])
{
    var verdict = "ok";
    foreach (var parser in new TSqlParser[] { new TSql110Parser(true), new TSql150Parser(true) })
    {
        parser.Parse(new StringReader(statement), out var errors);
        if (errors.Count > 0)
        {
            verdict = parser.GetType().Name + ": " + errors[0].Message.Replace('\n', ' ');
        }
    }
    Console.WriteLine(n++ + " " + verdict);
}

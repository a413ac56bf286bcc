// Quorate from C#, with the client that openapi-generator makes from openapi.yaml. Its argument is the URL of a node.
using System;
using System.Collections.Generic;
using System.IO;
using System.Net.Http;
using System.Text;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Quorate.Client.Api;
using Quorate.Client.Client;
using Quorate.Client.Model;

public static class Example
{
    private static string url;
    private static DataApi data;

    /// <summary>One transaction. Its key makes it happen once, however often it is sent.</summary>
    private static TransactionReceipt Write(string key, string sql, params object[] values)
    {
        var statement = new Statement(sql, values);
        return data.PostTransaction(new TransactionRequest(new List<Statement> { statement }), key);
    }

    private static string NewKey() => Guid.NewGuid().ToString();

    /// <summary>
    /// The rows of a result of any size, one by one. The generated client would read all of it before it returns, so this
    /// is a plain request to the same server.
    /// </summary>
    private static IEnumerable<JArray> Stream(string sql)
    {
        using (var client = new HttpClient())
        using (var request = new HttpRequestMessage(HttpMethod.Post, url + "/v1/query"))
        {
            request.Headers.Add("Accept", "application/x-ndjson");
            request.Content = new StringContent(new QueryRequest(sql).ToJson(), Encoding.UTF8, "application/json");
            var response = client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead).Result;
            response.EnsureSuccessStatusCode();
            using (var lines = new StreamReader(response.Content.ReadAsStreamAsync().Result))
            {
                for (var text = lines.ReadLine(); text != null; text = lines.ReadLine())
                {
                    var line = JToken.Parse(text);
                    if (line is JArray row) yield return row;
                    else if (line["end"] != null) yield break;
                    else if (line["error"] != null) throw new IOException(line["error"].ToString());
                }
            }
            throw new IOException("The result was cut off.");
        }
    }

    public static void Main(string[] arguments)
    {
        // Otherwise, text that looks like a date becomes a DateTime.
        JsonConvert.DefaultSettings = () => new JsonSerializerSettings { DateParseHandling = DateParseHandling.None };
        url = arguments[0];
        data = new DataApi(url);

        Write(NewKey(), "CREATE TABLE account (id INTEGER PRIMARY KEY, owner TEXT, balance INTEGER, version INTEGER)");
        Console.WriteLine("created account");

        var key = NewKey();
        Func<TransactionReceipt> insert = () =>
            Write(key, "INSERT INTO account VALUES (?, ?, ?, 1), (?, ?, ?, 1)", 1, "Ada", 100, 2, "Grace", 50);
        var receipt = insert();
        Console.WriteLine($"inserted {receipt.Results[0].RowsAffected}");

        try
        {
            // Somebody else has changed the row since this version of it was read.
            Write(NewKey(), "UPDATE account SET balance = 0, version = version + 1 WHERE id = ? AND version = ?", 1, 7);
        }
        catch (ApiException error) when (error.ErrorCode == 409)
        {
            var problem = JsonConvert.DeserializeObject<Problem>((string)error.ErrorContent);
            Console.WriteLine($"refused: {problem.Code}, {problem.Outcome}");
        }

        var change = new Dictionary<string, object> { ["balance"] = 70 };
        var row = new TablesApi(url).PatchRow("account", "1", change, ifMatch: "\"1\"");
        Console.WriteLine($"patched to version {row["version"]}");

        var answer = data.PostQuery(new QueryRequest("SELECT owner, balance FROM account ORDER BY id"));
        foreach (JArray found in answer.Rows) Console.WriteLine($"{found[0]} {found[1]}");

        var count = 0;
        foreach (var _ in Stream("WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 200000) "
            + "SELECT i FROM n")) count++;
        Console.WriteLine($"streamed {count} rows");

        if (insert().TransactionId == receipt.TransactionId) Console.WriteLine("sent again: the same transaction");
    }
}

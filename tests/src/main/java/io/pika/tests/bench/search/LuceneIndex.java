package io.pika.tests.bench.search;

import io.pika.tests.bench.apps.Side;
import io.pika.tests.bench.server.Target;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.document.BinaryDocValuesField;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.LongField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.MultiDocValues;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.Sort;
import org.apache.lucene.search.SortedNumericSelector;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TopDocs;
import org.apache.lucene.search.TopFieldCollectorManager;
import org.apache.lucene.search.TopScoreDocCollectorManager;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IOUtils;

/** Lucene in the benchmark's process, with BM25 and without its query cache. It counts all matches, as {@code FT.SEARCH} does. */
final class LuceneIndex implements Closeable {
  static final String NAME = "Lucene";
  private static final String KEY_FIELD = "key";

  private final Directory directory;
  private final IndexSearcher searcher;

  private LuceneIndex(Directory directory) throws IOException {
    this.directory = directory;
    this.searcher = new IndexSearcher(DirectoryReader.open(directory));
    searcher.setQueryCache(null);
  }

  static LuceneIndex load(Path path, Corpus corpus, int count) throws IOException {
    Directory directory = FSDirectory.open(path);
    try (IndexWriter writer = new IndexWriter(directory, new IndexWriterConfig())) {
      for (int i = 0; i < count; i++) {
        Corpus.Document document = corpus.document(i);
        writer.addDocument(List.<Field>of(new BinaryDocValuesField(KEY_FIELD, new BytesRef(document.key())),
            new TextField(TextQuery.TEXT_FIELD, document.text(), Field.Store.NO),
            new LongField(TextQuery.NUMBER_FIELD, document.number(), Field.Store.NO)));
      }
    }
    return new LuceneIndex(directory);
  }

  /** It has a table name, because only such sides wait for their JIT compiler. */
  Side side() {
    return new Side(NAME, new Target(NAME, 0, List.of(ProcessHandle.current().pid()), List.of(), NAME), 0);
  }

  TextQuery.Result search(TextQuery query) throws IOException {
    TopDocs top = switch (query.kind()) {
      case ALL_WORDS -> best(allOf(query.words()));
      case PHRASE -> best(new PhraseQuery(TextQuery.TEXT_FIELD, query.words().toArray(String[]::new)));
      case SORTED -> searcher.search(allOf(query.words()), new TopFieldCollectorManager(
          new Sort(LongField.newSortField(TextQuery.NUMBER_FIELD, false, SortedNumericSelector.Type.MIN)),
          TextQuery.TOP, Integer.MAX_VALUE));
    };
    List<String> keys = new ArrayList<>();
    for (ScoreDoc hit : top.scoreDocs) {
      BinaryDocValues values = MultiDocValues.getBinaryValues(searcher.getIndexReader(), KEY_FIELD);
      if (values.advanceExact(hit.doc)) {
        keys.add(values.binaryValue().utf8ToString());
      }
    }
    return new TextQuery.Result(top.totalHits.value(), keys);
  }

  private TopDocs best(Query query) throws IOException {
    return searcher.search(query, new TopScoreDocCollectorManager(TextQuery.TOP, Integer.MAX_VALUE));
  }

  private static Query allOf(List<String> words) {
    BooleanQuery.Builder all = new BooleanQuery.Builder();
    words.forEach(
        word -> all.add(new TermQuery(new Term(TextQuery.TEXT_FIELD, word)), BooleanClause.Occur.MUST));
    return all.build();
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(searcher.getIndexReader(), directory);
  }
}

package dev.kvserver.tidy;

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LineMap;
import com.sun.source.tree.MemberReferenceTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import org.jspecify.annotations.Nullable;

import static java.util.Objects.requireNonNull;

/**
 * Rules that need the syntax tree: comments and strings do not count, and a method ends
 * where it ends. The file is parsed by the compiler of the JDK, but not resolved, so a
 * call is recognised by how it is written.
 */
final class JavaRules extends TreeScanner<@Nullable Void, @Nullable Void> {

	static final int LINES_PER_METHOD_MAX = 70;

	private static final Pattern BANNED = Pattern.compile("(java\\.lang\\.)?(System\\.currentTimeMillis|Thread\\.sleep)"
			+ "|(java\\.util\\.concurrent\\.)?TimeUnit\\.[A-Z]+\\.sleep|(java\\.util\\.)?Random\\.(new|<init>)");

	/** Other ways to wait than those of {@code Waiting}. */
	private static final Pattern WAITING = Pattern.compile("([a-z.]+\\.)?(LockSupport\\.park\\w*|Awaitility\\.\\w+)");

	private static final Pattern SPINNING = Pattern.compile("(java\\.lang\\.)?Thread\\.(onSpinWait|yield)");

	/** Tests that keep a processor busy on purpose, to cause races or to use up time. */
	private static final Pattern MAY_SPIN = Pattern.compile(".*/(Http2Connection|LeaseRace|ProposalQueue)Tests\\.java");

	private static final Pattern CONSOLE = Pattern.compile("(java\\.lang\\.)?System\\.(out|err)");

	private static final Pattern RANDOM = Pattern.compile("(java\\.util\\.)?Random");

	private final SourceFile file;

	private final CompilationUnitTree unit;

	private final LineMap lines;

	private final SourcePositions positions;

	private final List<String> complaints = new ArrayList<>();

	private JavaRules(SourceFile file, CompilationUnitTree unit, SourcePositions positions) {
		this.file = file;
		this.unit = unit;
		this.lines = unit.getLineMap();
		this.positions = positions;
	}

	/**
	 * Complaints about the Java files among these; they are parsed together, which is
	 * fast.
	 */
	static List<String> complaints(List<SourceFile> files) throws IOException {
		List<String> complaints = new ArrayList<>();
		Map<URI, SourceFile> byUri = new TreeMap<>();
		files.stream().filter(SourceFile::isJava).forEach((file) -> byUri.put(Source.uri(file), file));
		List<Source> sources = byUri.values().stream().map(Source::new).toList();
		if (!sources.isEmpty()) {
			JavaCompiler compiler = requireNonNull(ToolProvider.getSystemJavaCompiler());
			JavacTask task = (JavacTask) compiler.getTask(null, null, null, List.of("-proc:none"), null, sources);
			for (CompilationUnitTree unit : task.parse()) {
				SourceFile file = requireNonNull(byUri.get(unit.getSourceFile().toUri()));
				JavaRules rules = new JavaRules(file, unit, Trees.instance(task).getSourcePositions());
				rules.scan(unit, null);
				complaints.addAll(rules.complaints);
			}
		}
		return complaints;
	}

	@Override
	public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
		long end = this.lines.getLineNumber(this.positions.getEndPosition(this.unit, method));
		if (end - line(method) + 1 > LINES_PER_METHOD_MAX) {
			complain(method, method.getName() + " has more than " + LINES_PER_METHOD_MAX + " lines");
		}
		return super.visitMethod(method, null);
	}

	@Override
	public @Nullable Void visitMemberSelect(MemberSelectTree select, @Nullable Void unused) {
		if (isName(select.getExpression())) {
			checkName(select, select.toString());
		}
		return super.visitMemberSelect(select, null);
	}

	@Override
	public @Nullable Void visitMemberReference(MemberReferenceTree reference, @Nullable Void unused) {
		checkName(reference, reference.getQualifierExpression() + "." + reference.getName());
		return super.visitMemberReference(reference, null);
	}

	@Override
	public @Nullable Void visitNewClass(NewClassTree creation, @Nullable Void unused) {
		if (RANDOM.matcher(creation.getIdentifier().toString()).matches()) {
			complain(creation, "Random is not to be used: take a SplittableRandom with a seed");
		}
		return super.visitNewClass(creation, null);
	}

	/** Not the result of a call: to write that down takes long, and it has no name. */
	private static boolean isName(ExpressionTree expression) {
		return expression instanceof IdentifierTree
				|| (expression instanceof MemberSelectTree select && isName(select.getExpression()));
	}

	private void checkName(Tree tree, String name) {
		if (this.file.path().contains("/src/test/") && isOwnWayToWait(name)) {
			complain(tree, name + " is not to be used in tests: take Waiting.await or Waiting.pause");
		}
		if ((BANNED.matcher(name).matches() && !isThePause(name)) || (CONSOLE.matcher(name).matches() && !mayPrint())) {
			complain(tree, name + " is not to be used");
		}
	}

	private boolean isOwnWayToWait(String name) {
		return WAITING.matcher(name).matches()
				|| (SPINNING.matcher(name).matches() && !MAY_SPIN.matcher(this.file.path()).matches());
	}

	/** {@code Waiting.pause} is the only code that sleeps. */
	private boolean isThePause(String name) {
		return name.endsWith(".sleep") && this.file.path().endsWith("/dev/kvserver/testing/Waiting.java");
	}

	/**
	 * The load drivers are command line programs: what they print is their result. The
	 * import of configuration runs before there is a log.
	 */
	private boolean mayPrint() {
		return this.file.path()
			.matches("tests/kv-(benchmarks|comparison)/src/main/.*|.*/(EarlyServer|FailureOutput)\\.java");
	}

	private void complain(Tree tree, String what) {
		this.complaints.add(this.file.complaint(line(tree), what));
	}

	private long line(Tree tree) {
		return this.lines.getLineNumber(this.positions.getStartPosition(this.unit, tree));
	}

	/** Hands a text that is already in memory to the compiler. */
	private static final class Source extends SimpleJavaFileObject {

		private final String text;

		Source(SourceFile file) {
			super(uri(file), JavaFileObject.Kind.SOURCE);
			this.text = file.text();
		}

		static URI uri(SourceFile file) {
			return URI.create("string:///" + file.path());
		}

		@Override
		public CharSequence getCharContent(boolean ignoreEncodingErrors) {
			return this.text;
		}

	}

}

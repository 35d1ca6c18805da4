package dev.kvserver.spring.session;

import java.io.IOException;
import java.io.PrintWriter;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;

/** Notices the ways to commit a response that Spring Session's wrapper misses. */
final class SessionResponse extends HttpServletResponseWrapper {

	private final RequestSession session;

	SessionResponse(HttpServletResponse response, RequestSession session) {
		super(response);
		this.session = session;
	}

	@Override
	public ServletOutputStream getOutputStream() throws IOException {
		this.session.beginBody();
		return super.getOutputStream();
	}

	@Override
	public PrintWriter getWriter() throws IOException {
		this.session.beginBody();
		return super.getWriter();
	}

	@Override
	public void sendRedirect(String location, int status) throws IOException {
		this.session.commit();
		super.sendRedirect(location, status);
	}

	@Override
	public void sendRedirect(String location, boolean clearBuffer) throws IOException {
		this.session.commit();
		super.sendRedirect(location, clearBuffer);
	}

	@Override
	public void sendRedirect(String location, int status, boolean clearBuffer) throws IOException {
		this.session.commit();
		super.sendRedirect(location, status, clearBuffer);
	}

}
